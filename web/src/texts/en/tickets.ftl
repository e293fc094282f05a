## The list

your-tickets = Your tickets
no-tickets = No tickets yet.
no-such-ticket = This ticket is not here.
past-events = Past events
bought-as-guest = Bought as a guest?
send-link-again = We’ll send your link again.
join-guests = Bought as a guest, too? Confirm { $email }, and those tickets appear here.
kept-unproved = Some tickets are only on this device, and not in your account. If you bought them with { $email }, confirm that address to bring them in.
kept-elsewhere = Some tickets are only on this device, and not in your account. To change them, open the link in their e-mail. If you bought them with another address, they come in when you change to that address under Account.
kept-by-guest = Some tickets are only on this device. To change them, open the link in their e-mail. An account has all tickets of your address in one place.
kept-logged-out = You are no longer logged in, so these tickets are not updated. If they are in your account, log in. Otherwise open the link in their e-mail.
kept-ticket = This ticket is only on this device, and is not updated. To change it, open the link in its e-mail, or bring it into your account.
ticket-kept = Only on this device
remove-from-device = Log out and remove the tickets from this device
remove-question = Remove the tickets?
remove-text = They stay valid, but only the link in their e-mail opens them again. If that e-mail has not reached you, this device has your only copy.
remove-submit = Log out and remove them
ticket-outdated = This code no longer admits
kept-outdated = The ticket was changed, passed on or returned elsewhere. If it is still yours, your account or your newest e-mail has its code.
ask-name = What is your name? Staff find your tickets by it.
save-name = Save my name
device-saving = Saving your tickets for offline use …
device-unsaved = Not saved for offline use. Download the PDF of each ticket, or bring the e-mail.
device-unsaved-dates = Not saved for offline use. Download your tickets as a PDF.
device-saved = Saved on this device. Your tickets work without a connection.
not-updated = We can’t check for changes right now. Your tickets still work.
maybe-missing = Some tickets may be missing for a moment. Stay on this page, and they will appear.
cancelled-own = You get your money back.
cancelled-disputed = You have disputed the payment, so your bank decides about the money.
cancelled-received = For a ticket that was sent to you, its buyer gets the money back.
open-tickets = { $count ->
    [one] Show ticket
   *[other] Show { $count } tickets
}
visitor-logged-out = Your tickets
visitor-logged-out-text = Log in to see them. After that, they work on this device without a connection.
visitor-offered = A ticket for you
visitor-offered-text = To accept the ticket, log in or create an account with the address that received the e-mail.
visitor-by-mail = Check your e-mail
visitor-by-mail-text = Your tickets come by e-mail as soon as the payment is confirmed.
visitor-unpaid = The payment did not go through.
visitor-unpaid-text = You were not charged. Go back to the browser in which you chose your tickets, and try again.

## One ticket

place-seat = { $section }, row { $row }, seat { $seat }
general-admission = General admission
place-label-section = Section
place-label-row = Row
place-label-seat = Seat
place-label-area = Area
place-label-gates = { $count ->
    [one] Gate
   *[other] Gates
}
code-of = Entry code for { $place }
date-and-doors = { $date }, doors { $doors }
ticket-number = { $number } of { $count }
ticket-previous = Previous
ticket-next = Next
ticket-pending = On its way
ticket-issued = Valid
ticket-offered = Offered to { $to }
ticket-checked_in = Checked in
ticket-checked_out = Checked out
ticket-void = No longer valid
ticket-transferred = Transferred
ticket-past = Event is over

## Actions

action-transfer = Transfer
action-withdraw = Take it back
action-refund = Return ticket
action-reissue = New code
action-pdf = PDF
action-wallet = Add to wallet
about-transfer = { $place }. We e-mail your friend a link. Until they accept, the ticket does not admit anyone, and you can take it back.
friend-email = Your friend’s e-mail
send-ticket = Send ticket
offered = { $count ->
    [one] We have e-mailed { $to }.
   *[other] We have offered { $count } dates to { $to }, in one e-mail.
}
withdrawn = { $count ->
    [one] The ticket is yours again.
   *[other] The tickets for { $count } dates are yours again.
}
about-refund = { $place }. You paid { $paid } and get { $amount } back. The ticket stops working at once.
about-return = { $place }. The ticket stops working at once, and someone else can have it.
refund-amount = Refund { $amount }
refunded = { $amount } is on its way back to you. That can take a few days.
returned = You have returned this ticket.
error-wrong_state-not_buyer = This ticket was not bought with your account, so you cannot return it here. Ask the organiser.
error-wrong_state-in_person = Bought at the box office. To return this ticket, go there: refunds are handed back in person.
about-reissue = Has someone else seen your code? Replace it. The old code stops working everywhere: on printouts and screenshots, in e-mails and wallets.
replace-code = Replace the code
reissued = { $count ->
    [one] The old code no longer works.
   *[other] The old codes for { $count } dates no longer work.
}
error-wrong_state = That is no longer possible. Reload the page to see what has changed.
error-wrong_state-policy = This ticket can no longer be returned here. Ask the organiser.
error-wrong_state-not_offered = This offer is no longer open. Reload the page.
error-wrong_state-transfers_closed = Tickets for this event can no longer be transferred.
error-wrong_state-doors_open = The doors are open, so the code can no longer be replaced.
error-wrong_state-too_many_codes = The code was replaced too often. Log out everywhere, then try again.
invalid-to = Enter an e-mail address such as ada@example.com.
invalid-to-own_address = That is your own address. Enter your friend’s.

## After a purchase

order-paid = You’re going!
order-paid-text = Your tickets appear here in a moment, and come by e-mail, too.
order-waiting = One moment
order-waiting-text = Your tickets appear here and come by e-mail as soon as the payment is confirmed.
order-over = This order has changed.
order-over-text = Its tickets were returned or cancelled. Your e-mails have the details.
sent-to = Your tickets are also on their way to { $email }.
paid-total = Paid { $total }
paid-in-person = Paid { $total } at the box office
paid-imported = Paid { $total } in our earlier ticket shop
order-imported = This is your order { $number }.
offer-account = Create an account
why-account = With an account, all your tickets are in one place, on all your devices.
transfer-needs-link = One more step: to confirm that it’s you, open the link in our e-mail to { $email }, and send the ticket from there.
send-account-link = E-mail me a link
account-link-sent = Open the link that we sent to { $email }. It works for 30 minutes.

## Bundles

my-next-date = Next: { $name }
my-other-dates = Other dates
my-more-dates = { $count ->
    [one] 1 more date
   *[other] { $count } more dates
}
my-dates-pending = Your booking is confirmed. The tickets appear here in a moment.
my-dates-pdf = All dates as PDF
my-order-number = Order { $number }
my-returns = Returned dates
my-return-due = You get this part of the price back.
my-return-unpaid = No refund.
my-return-refunded = Your refund: { $amount }.
my-return-in-person = Collect your refund of { $amount } at the box office.
my-return-owed = We could not send your refund of { $amount }. Ask the organiser.
my-return-disputed = You have disputed this payment, so your bank decides about the { $amount }.
open-next-date = Show the next date
link-sent-to = A link to your tickets is on its way to { $email }.
ticket-part-of = Part of { $name }
which-dates = For which dates?
only-this-date = Only { $date }
all-coming-dates = All coming dates of this place ({ $count })
dates-skipped = { $count ->
    [one] 1 date was left out:
   *[other] { $count } dates were left out:
}

## Offers and waiting lists

offer-title = Someone sent you a ticket for { $event }
accept-ticket = Accept ticket
offer-other-account = This ticket was sent to another address than { $email }. Log in or create an account with the address that received the e-mail.
offer-expired = This offer has expired. Ask the sender for a new one.
offer-taken-back = The sender has taken this offer back, or no longer has the ticket.
offer-cancelled = This event is cancelled, so its ticket is no longer offered.
offer-dates-title = Someone sent you { $count } dates of { $name }
accept-dates = Accept all { $count } tickets
wait-position = { $count ->
    [one] You are number { $position } on the waiting list, for 1 ticket.
   *[other] You are number { $position } on the waiting list, for { $count } tickets.
}
wait-offer = { $count ->
    [one] 1 ticket is held for you until { $until }.
   *[other] { $count } tickets are held for you until { $until }.
}
wait-release = Release tickets
wait-leave = Leave the list

paid-paypal = Paid { $total } with PayPal
action-move = { $count ->
    [one] Change seat
   *[other] Change seats
}
action-exchange = Exchange
about-exchange = For another date or category, you pay today’s price, and we refund the old tickets. If the new ones are cheaper, we do not return the difference.
exchange-which = Choose the tickets to exchange.
exchange-date = Choose a date
exchange-seats = Choose other seats
exchanged-pending = We are completing your exchange, and will send you an e-mail.
exchanged-done = { $count ->
        [one] Your old ticket is now void.
       *[other] Your old tickets are now void.
    }
exchanged-refused = We could not take your old tickets back, so you have paid for both orders. The organiser has been told.
exchanged-cancelled = Nothing was exchanged, because a date is cancelled. Its tickets are refunded in full.
about-move = Other seats on the same date and in the same price category cost nothing.
seats-changed = { $count ->
        [one] Your ticket has changed. Use the new code: the old one no longer works.
       *[other] Your tickets have changed. Use the new codes: the old ones no longer work.
    }
place-awaited = Your new ticket
