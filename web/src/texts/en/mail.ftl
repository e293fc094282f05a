### E-mails and printed tickets. The node reads this file at its start, and writes to each person in their language.
### An e-mail is a text with a .subject. In its HTML form, the .button replaces the line that ends with the link.
### The variable "facts" has the event's name, date and venue, on several lines.

## Formats

decimal-separator = { "." }
money = { $amount } { $currency }
day = { $day } { month } { $year }
span = { $start } – { weekday }, { $date }
moment = { weekday }, { $date }, { $hour }:{ $minute }
time-of-day = { $hour }:{ $minute }
moment-with-zone = { $moment } { $zone }
weekday = { $weekday ->
    [1] Monday
    [2] Tuesday
    [3] Wednesday
    [4] Thursday
    [5] Friday
    [6] Saturday
   *[7] Sunday
}
month = { $month ->
    [1] January
    [2] February
    [3] March
    [4] April
    [5] May
    [6] June
    [7] July
    [8] August
    [9] September
    [10] October
    [11] November
   *[12] December
}
no-date = Postponed, new date to be announced

## The seller

seller = Seller: { $value }
seller-tax-id = Tax ID: { $value }
seller-tax-note = { $value }
seller-contact = Contact: { $value }
legal-terms = Terms
legal-privacy = Privacy
legal-notice = Legal notice

## Events and places

organiser = Organiser: { $name }, { $email }
performers = With { $names }
doors-open = Doors open: { $at }
doors-close = Doors close: { $at }
ends = Ends: { $at }
min-age = Minimum age: { $age }
entry = A ticket admits { $admits }, and { $transfer }.
entry-times = { $times ->
    [1] once
   *[other] { $times } times
}
entry-out-then-in = again if it is scanned when you leave
entry-daily = on every day
transfer-always = can be transferred
transfer-until = can be transferred until { $until }
transfer-never = cannot be transferred
# A section or area. Other languages translate "Standing", the name of a plan that has only a capacity.
place-section = { $name }
place-row = row { $name }
place-seat = seat { $name }
# The plan, price level and area that an import of events creates for a new venue.
imported-plan = General admission
imported-level = Admission
imported-area = Floor

## Printed tickets

ticket-file = ticket-{ $number }.pdf
ticket-code = QR code of the ticket
ticket-code-title = Ticket code: { $name }, { $start }, { $place }
ticket-title = Ticket: { $name }, { $place }
ticket-seated = Section { $section }, row { $row }, seat { $seat }
ticket-standing = { $area } (general admission)
ticket-section = Section
ticket-row = Row
ticket-seat = Seat
ticket-area = Area
ticket-gate = Gate
ticket-gates = Gates
ticket-map = Your place
# At most 45 characters.
ticket-map-arrow = The arrow points to the stage or pitch.
ticket-type = Ticket type: { $name }
ticket-price = Price: { $price }
ticket-bundle = Part of { $name }
ticket-free = Price: free
ticket-id = Ticket { $id } (issue { $issue })
ticket-order = Order { $id }
ticket-terms-title = Good to know
ticket-terms =
    The first person to show this QR code can enter. Do not share it or post a picture of it.
    If you transfer the ticket or get a refund for it, this page is no longer valid.
    Keep the ticket until you leave.
    You can also show the QR code on your phone. Turn up the brightness.
    The seller's terms of sale and the venue's house rules apply.
ticket-replacement = { "\uFFFD" } stands for a character that this page cannot show. The ticket is valid, and the shop shows its full text.

## Wallet files

wallet-bundle = Part of
wallet-type = Ticket type
wallet-date = Date
wallet-name = For
wallet-event = Event
wallet-venue = Venue
wallet-ticket = Ticket
wallet-receipt = Receipt number
wallet-seller = Questions
wallet-changes = Changes
    .text = This ticket does not update itself. If its date, seat or code changes, add it again from the shop.
wallet-add-again = Tickets in your phone's wallet do not update themselves. If you have any there, add them again.

## The link to the tickets. It also ends the e-mails about orders, refunds, tickets and changes.

view-tickets = View your tickets
tickets-link =
    { view-tickets }:

    { $link }
guest-link =
    { tickets-link }

    Anyone with this link can use your tickets, so do not share it. You can also use it to create an account, or to have your data deleted.

    If you did not order any tickets, someone mistyped their e-mail address. Ignore this e-mail.
joined-guest-link =
    { tickets-link }

    Anyone with this link can use these tickets, so do not share it. You also find them in your account.
other-guest-links = Your other orders for this event have their own links. Do not share them:
earlier-guest-links = Your earlier orders have their own links. Do not share them:
guest-links = These links open the tickets that you bought as a guest. Do not share them:
more-guest-links =
    This address has more orders than fit into an e-mail. An account has them all, once you have confirmed the address for it:

    { $link }
guest-tickets =
    { $reason }

    { $orders }{ $closing }
    .subject = Your tickets
    .button = { view-tickets }
guest-asked = You requested the link to your tickets.
account-tickets =
    { guest-asked } Log in to see those in your account:

    { $link }

    If you have lost your password, you can ask for a new one there.
    .subject = { guest-tickets.subject }
    .button = { view-tickets }
guest-logged-out = You logged out everywhere, so the links in earlier e-mails no longer work. This is your new link.

## Orders. The receipt follows the first three e-mails.

ordered = Thank you for your order.
    .subject = Your tickets for { $name }
payment-failed = Your payment failed, so your order is cancelled and its tickets are not valid. You were not charged.
    .subject = Your order for { $name } is cancelled
charged-back = Your bank has reversed the payment for this order, so its tickets are no longer valid.
    .subject = Your tickets for { $name } are no longer valid
total = Total: { $total }
total-with-tax = { total }, including { $tax } tax ({ $percent }%)
total-with-fee =
    { total }
    This includes { $parts }.
discount = These prices are after a discount of { $amount }.
receipt-number = Receipt number: { $receipt }
order-number = Order number: { $order }
receipt =
    { receipt-number }
    Date of purchase: { $day }
    { order-number }
order-lost =
    We lost your order in a technical failure, and are sorry. Its tickets are no longer valid, and will be refused at the door.

    { $facts }{ order-number }

    You get back what has not been refunded yet of your payment of { $amount }. If it has not reached you in ten days, please contact us.

    You can buy new tickets here: { $link }
    .subject = Your tickets are no longer valid
    .button = Buy new tickets
order-lost-for-event = { order-lost }
    .subject = { charged-back.subject }
    .button = { order-lost.button }

## Refunds. The variable "back" is a sentence about the money.

cancelled = { $name } is cancelled.
    .subject = Cancelled: { $name }, { $start }
refunded = { $outcome }
    .subject = Your refund for { $name }
returned = { $outcome }
    .subject = Your return for { $name }
imported = We have moved to a new ticket shop, and your order has come along. Here are your tickets. Those from the old shop admit too, unless your seats or codes were changed since. Old and new are the same ticket, so only one of them admits.
    .subject = { ordered.subject }
ordered-exchange = Here are the new tickets from your exchange.
    .subject = { ordered.subject }
exchange-dates =
    Old date: { $before }
    New date: { $after }
exchange-back = You get { $amount } back for the old tickets, the way you paid for them.
exchange-back-less-fee = { exchange-back } That is after a deduction of { $fee }.
refunded-exchanged =
    Your exchange is complete. Your new tickets are in another e-mail, and replace these:

    { $outcome }
    .subject = Your exchange for { $name }
refunded-cancelled = { cancelled } { $outcome }
    .subject = { cancelled.subject }
amount-including = { $amount } (including { $parts })
part-fee-tax = { part-tax } on the fee
part-fee = a fee of { $fee }
part-tax = { $tax } tax at { $percent }%
back-free = The tickets were free, so there is nothing to refund.
back-collect = The box office hands { $amount } back to you. Please collect it there.
back-disputed = You have disputed this payment, so your bank decides about the money. If it does not return it to you, the organiser owes you the refund.
back-by-hand = Your payment is too old to be refunded online. The organiser has been told, and owes you { $amount }.
back-nothing = No money is refunded.
back-partly = The box office has refunded { $amount }, and still owes you { $owed }.
back-in-person = The box office has refunded { $amount }.
back-imported = You get { $amount } back through the shop in which you bought the tickets.
back-imported-owed = The organiser owes you { $amount }, and will refund it through the shop in which you bought the tickets.
back-online = We are refunding { $amount } to your payment method.
back-owed = The organiser has been told, and still owes you this money.
returned-none = { $back } { stays-valid }
returned-no-more = { $back } No ticket is returned with this refund.
returned-all = Your tickets were returned and are no longer valid. { $back }
returned-some = { $back } Your tickets:
state-returned = { $place }: returned, no longer valid
state-returned-earlier = { $place }: returned earlier
state-transferred = { $place }: transferred to someone else
state-valid = { $place }: stays valid
refund-failed = We could not refund { $amount } to your payment method. { $back }
    .subject = Your refund for { $name } failed

## Bundles. The variable "bundle" is the name of one.

ordered-bundle = { ordered } Each date has its own tickets. You can show them on your phone or print them with the link below.
    .subject = { ordered.subject }
bundle-date-list = { $count } dates:
bundle-date-cancelled = { $date } (cancelled)
bundle-date-tickets = Here are your tickets for this date.
    .subject = { ordered.subject }
bundle-date-void = Your tickets for this date are no longer valid.
bundle-date-share = { bundle-date-void } You get back this date's share of what you paid for { $bundle }. A separate e-mail has the amount.
bundle-returns = Returned now:
bundle-returns-earlier = Returned earlier:
bundle-return =
    { $dates } ({ $count ->
        [one] one ticket
       *[other] { $count } tickets
    }): { $amount }
returned-some-dates = { $back } The dates below are returned. Your other tickets stay valid.
renewal =
    We are keeping your places for { $name } until { $until }:

    { $places }

    To renew all or some of them, open this link and pay. You pay the price of that day, and choose reduced prices there.

    { $link }

    Anyone with this link can buy your places. If you do not want them, do nothing: they go on sale afterwards.

    { $dates }
    .subject = Renew your places for { $name }
    .button = Renew your places
renewal-price = { $price } until { $until }
renewal-sooner =
    We can keep your places for { $name } only until { $until }. That is sooner than we told you, and we are sorry.

    If you have not renewed them yet, open this link by then, and pay:

    { $link }
    .subject = A new deadline for your places for { $name }
    .button = Renew your places
renewal-ended =
    The sale of { $name } has ended sooner than we told you, and we are sorry. Places that you have not renewed are no longer reserved for you.

    Ask the box office whether they are still free for single dates.
    .subject = Your reservation for { $name } has ended
renewal-cancelled =
    { $name } is cancelled, so there is nothing to renew. Your reservation has ended, and you have paid nothing for its places.
    .subject = { cancelled.subject }
only-lent-left =
    Fans cannot buy a ticket for this date, although { $count ->
        [one] one place is
       *[other] { $count } places are
    } unsold: { $bundle } keeps them until { $until }.

    { $facts }

    To sell them as single tickets now, give them back to all of its dates. That is not possible for places that are reserved or blocked in the bundle.

    { $link }
    .subject = Only lent places are left: { $name }, { $start }
    .button = Open the event

## One seat on all coming dates of a bundle

all-seat = { $name }: { $place }
all-offered =
    { $sender } wants to transfer the tickets for the coming dates of this place to you.

    { all-seat }

    To accept them, open this link. Then log in with this e-mail address, or create an account with it:

    { $link }

    The offer expires after 7 days. Do not share the link: it confirms that this e-mail address is yours.
    If you do not want the tickets, ignore this e-mail.
    .subject = Tickets for { $name } are waiting for you
    .button = Accept the tickets
all-offer-withdrawn =
    The offer of these tickets was withdrawn. You can no longer accept them.

    { all-seat }
    .subject = The offer of tickets for { $name } was withdrawn
all-offer-expired =
    The offer of these tickets has expired. You can no longer accept them.

    { all-seat }
    .subject = The offer of tickets for { $name } has expired
all-own-offer-expired =
    { $receiver } did not accept the tickets that you offered, so you keep them. They have new QR codes.

    { all-seat }

    { tickets-link }
    .subject = Your tickets for { $name } were not accepted
    .button = { view-tickets }
all-given =
    The tickets that you offered were accepted. Your QR codes for them are no longer valid.

    { all-seat }

    { tickets-link }
    .subject = Your tickets for { $name } were transferred
    .button = { view-tickets }
all-received =
    The tickets that you accepted are now yours. They have new QR codes, and earlier ones are no longer valid.

    { all-seat }

    { tickets-link }
    .subject = Your tickets for { $name }
    .button = { view-tickets }
all-new-codes =
    Several of your seats have new QR codes for the coming dates. Earlier codes, PDFs and printouts of them are no longer valid.

    { tickets-link }
    .subject = New codes for your tickets for { $name }
    .button = { view-tickets }
all-new-code =
    Your tickets for the coming dates have new QR codes. Earlier codes, PDFs and printouts of them are no longer valid.

    { all-seat }

    { tickets-link }
    .subject = New codes for your tickets for { $name }
    .button = { view-tickets }

## Changes of an event. The variable "stays" is one of the first two sentences.

stays-valid = Your tickets stay valid.
stays-waiting = You keep your place on the waiting list.
postponed = { $name } is postponed, and does not take place on { $before }. { $stays } You will get another e-mail when the new date is known.
    .subject = Postponed: { $name }, { $before }
changed = The organiser has changed { $name }. { $stays } These are the current details:
    .subject = Changed: { $name }, { $start }
from-organiser = From the organiser:
announced = There is news about { $name }.
    .subject = Announcement: { $name }, { $start }
new-date = { $name } has a new date. It was previously { $before }. { $stays }
    .subject = New date: { $name }, { $start }

## Tickets and transfers

received = The ticket is now yours. It has a new QR code, and earlier ones are no longer valid.
    .subject = Your ticket for { $name }
new-code = Your ticket has a new QR code. Earlier codes, PDFs and printouts of it are no longer valid.
    .subject = New code for your ticket for { $name }
new-codes = Several of your tickets have new QR codes. Use the tickets in this e-mail from now on: earlier codes, PDFs and printouts of the changed ones are no longer valid.
    .subject = New codes for your tickets for { $name }
seats-changed = Your places have changed. Use the tickets in this e-mail from now on: earlier QR codes, PDFs and printouts of the changed tickets are no longer valid.
    .subject = Your new places for { $name }
given = The ticket that you offered was accepted. Your QR code for it is no longer valid.
    .subject = Your ticket for { $name } was transferred
offer-declined = The ticket that you offered will not be accepted, so it stays yours. Another e-mail has its new QR code.
    .subject = Your offer of a ticket for { $name } has ended
lost = The purchase of your ticket was refunded or reversed, so it is no longer valid. Ask the person who sent it.
    .subject = Your ticket for { $name } is no longer valid
lost-cancelled = { cancelled } The buyer of your ticket gets the refund.
    .subject = { cancelled.subject }
unnamed-sender = Someone
unnamed-receiver = The recipient
offered =
    { $sender } wants to transfer a ticket to you.

    { $facts }

    To accept it, open this link. Then log in with this e-mail address, or create an account with it:

    { $link }

    The offer expires after 7 days. Do not share the link: it confirms that this e-mail address is yours.
    If you do not want the ticket, ignore this e-mail.
    .subject = A ticket is waiting for you
    .button = Accept the ticket
offer-made =
    You offered a ticket, or your place for a season, to { $receiver }. It becomes theirs when they accept it.

    If it was not you, log in and change your password now. This also withdraws the offer:

    { $link }
    .subject = You offered a ticket
    .button = Open your account
offer-made-by-guest =
    You offered a ticket, or your place for a season, to { $receiver }. It becomes theirs when they accept it. Until then, you can take it back.

    If it was not you, take it back and create an account, so that the links in your e-mails stop working.

    { guest-link }
    .subject = { offer-made.subject }
    .button = { view-tickets }
offer-made-by-link =
    With the link in an e-mail, you offered a ticket, or your place for a season, to { $receiver }. It becomes theirs when they accept it.

    If it was not you, log in and take it back. That link then stops working:

    { $link }
    .subject = { offer-made.subject }
    .button = { view-tickets }
offer-withdrawn =
    The ticket offer was withdrawn. You can no longer accept it.

    { $facts }
    .subject = Ticket offer withdrawn
offer-expired =
    The ticket offer has expired. You can no longer accept it.

    { $facts }
    .subject = Ticket offer expired
own-offer-expired =
    { $receiver } did not accept the ticket that you offered, so you keep it. It has a new QR code.

    { $facts }

    Your tickets: { $link }
    .subject = Your ticket was not accepted
    .button = { view-tickets }

## Waiting lists and queues

seats-held =
    { $count ->
        [one] One ticket is
       *[other] { $count } tickets are
    } held for you, because you are on the waiting list.

    { $facts }
    { total }

    Buy until { $until }. After that, the next person on the list gets the offer:

    { $link }
    .subject = Tickets for { $name } are held for you
    .button = Buy the tickets
seats-revoked =
    The tickets that were held for you are no longer available.
    { $why }

    { $facts }
    .subject = Tickets for { $name } are no longer held for you
revoked-cancelled = The event is cancelled.
revoked-off-sale = The organiser took them off sale.
waitlist-ended =
    The event is cancelled, so you are no longer on its waiting list. You have paid nothing for it.

    { $facts }
    .subject = { cancelled.subject }
# The same code joins a queue and proves an address for a presale.
address-code =
    This code confirms your e-mail address:

    { $code }

    { $name }

    Enter it where you requested it, or open this link:

    { $link }

    The code stays the same, so you can continue on another device. Do not share it.
    { not-requested }
    .subject = Your confirmation code
    .button = Confirm and continue

## Accounts

not-requested = If you did not request it, ignore this e-mail.
reset =
    Someone requested a new password for your account. If it was you, open this link to set it:

    { $link }

    The link works once and expires after 30 minutes. If it was not you, ignore this e-mail. Your password stays the same.
    .subject = Reset your password
    .button = Set a new password
confirm-new-email =
    To confirm the new e-mail address of your account, log in and open this link:

    { $link }

    The link works once and expires after one day. { not-requested }
    .subject = Confirm your new e-mail address
    .button = { confirm-email.button }
confirm-email =
    To confirm the e-mail address of your account, open this link within 30 minutes:

    { $link }

    Tickets that you bought as a guest with this address are then in your account, too.

    The link gives access to the account, so do not share it. { not-requested }
    .subject = Confirm your e-mail address
    .button = Confirm the address
create-account-link =
    To create an account with all tickets that you bought with this address, open this link within 30 minutes:

    { $link }

    Do not share it. { not-requested }
    .subject = Create your account
    .button = Create an account
email-change-asked =
    Someone requested to change the e-mail address of your account to { $email }.

    If it was not you, change your password now. Someone else knows it.
    .subject = Your e-mail address is about to change
email-changed =
    The e-mail address of your account was changed.

    If it was not you, open this link. It restores your address, lets you set a new password, and logs everybody else out:

    { $link }

    The link works once, for a week after the change. Do not share it. If it was you, delete this e-mail.
    .subject = Your e-mail address was changed
    .button = Restore my address
account-erased =
    Your account is erased, with your name and this e-mail address. Organisers keep the amounts of your orders.

    Tickets for coming events that you bought as a guest stay valid, and those orders keep their name and address. You can ask for their link on the shop's page Tickets.

    You can register again with this address at any time.
    .subject = Your account is erased
key-created =
    The API key { $key } was created for your account. It keeps working after you log out.

    If it was not you, change your password now. That ends all your API keys:

    { $link }
    .subject = Your account has a new API key
    .button = { offer-made.button }
factor-set =
    A new authenticator app was set up for your account. Only its codes work from now on. Your other devices were logged out, and your API keys have ended.

    If it was not you, someone else knows your password. Ask an admin to suspend your account now.
    .subject = Your account has a new second factor
guest-claimed =
    An account was created for this address, with the link in an e-mail about your tickets. Those tickets are now in that account, and the link no longer opens them.

    If it was not you, choose "Lost your password?" now and set a new password. Then only you have access:
    { $link }
    .subject = An account was created for your tickets
    .button = Log in
factor-removed =
    An admin removed the second factor of your account. Log in with your password, and set up a new one.

    If you did not ask for this, change your password now, and tell an admin.
    .subject = Your second factor was removed
access-ended =
    { $why }.

    { $lists }If it was not you, choose "Lost your password?" now and set a new password.

    If somebody else may have seen your tickets, choose "New code" for each of them. Copies then no longer work.
    .subject = { $why }
password-changed = Your password was changed
logged-out = You were logged out everywhere
ended = No longer active:
ended-sessions = sessions on other devices ({ $count })
ended-keys = API keys ({ $count })
ended-email-change = the change of your e-mail address to { $email }
ended-reset-links = links to set a new password
ended-offers = ticket offers that were not accepted yet ({ $count })
ended-webhook = the webhook to { $url }, until you enable it again
active = Still active. Remove anything that you do not recognise:
active-invitation = the invitation of a node at { $peer }
active-promo = the promo code { $code } for { $name }
active-gate = the gate { $gate } of { $name }, where { $count } other accounts scan
active-more = and more: check your events

## To organisers

webhook-disabled =
    No delivery to your webhook { $webhook } succeeded for three days, so it was disabled.

    Changes since then are kept for a limited time. Enable the webhook again when its URL can be reached.
    .subject = Your webhook was disabled
webhook-gone =
    The receiver of your webhook { $webhook } responded with 410 Gone, so the webhook was paused.

    Changes since then are kept for a limited time. To get them, set “active” to true with PATCH /webhook/{ $webhook }, and a new “url” if the receiver has moved. If you no longer need the webhook, delete it.
    .subject = Your webhook was paused
# The frame of the e-mails below.
incident =
    { $text }

    Order { $order }
    { $facts }

    { incident.button }:

    { $link }
    .subject = { $subject }: { $name }
    .button = Open the order
incident-respond = Respond in your payment provider's dashboard before its deadline. Valid tickets stay valid meanwhile.
incident-refund =
    A refund of { $amount } did not reach the buyer. Tickets that were void stay void.

    The order in the console shows the reason. There you can refund it again, or record that you paid it in another way.
    .subject = A refund failed
incident-refund-disputed =
    A refund of { $amount } did not reach the buyer, who has disputed the payment. Tickets that were void stay void.

    Wait for the bank's decision, and do not pay in another way: the buyer could get the money twice. Afterwards, the order in the console shows whether anything is owed.
    .subject = { incident-refund.subject }
incident-refund-settled =
    A refund of { $amount } was waiting for your balance, and the same amount was refunded in your payment provider's dashboard. That settles the waiting refund: it will not be sent again.

    If the buyer is meant to get both, refund the amount again in the console.
    .subject = A waiting refund is settled
incident-refund-doubled =
    A refund of { $amount } was waiting for your balance, and the same amount was refunded in your payment provider's dashboard. The provider already has both, so the buyer gets the amount twice.

    If they leave nothing of the payment, all tickets of the order are void, and the buyer needs both. Otherwise, cancel one in the dashboard if it still lets you, or contact the buyer.
    .subject = A refund was made twice
incident-inquiry = The buyer's bank asks about a payment of { $amount }. { incident-respond }
    .subject = A bank asks about a payment
incident-closed = The bank has closed its inquiry about { $amount }. There is nothing to do.
    .subject = An inquiry was closed
incident-disputed = The buyer disputes { $amount }, and their bank has withdrawn it. Wait for its decision before you pay any of it back, also for a refund that has failed. { incident-respond }
    .subject = A payment is disputed
incident-lost = The buyer's bank has reversed { $amount }. The order's tickets are void, and its places are free.
    .subject = A dispute was lost
incident-won = You keep { $amount }. If the event was cancelled or a refund failed meanwhile, refund what is owed.
    .subject = A dispute was won

exchange-refused = Your new tickets are valid, but we could not take the old ones back. They may have been transferred, used or returned meanwhile. So this purchase refunds nothing. The organiser has been told.
    .subject = Tickets not exchanged: { $name }
incident-exchange = The buyer paid for this order, and expected { $amount } back for older tickets. Those could not be taken back. The console shows both orders: decide whether to refund one.
    .subject = An exchange failed
