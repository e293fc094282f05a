# Ids start with "c-", which keeps them apart from those of the shop.

## Tabs

c-tab-overview = Overview
c-tab-seats = Seats
c-tab-orders = Orders
c-tab-sell = Box office
c-tab-codes = Codes
c-tab-queue = Queue
c-tab-door = Door
c-tab-settings = Settings
c-in-shop = See it in the shop
c-no-event = Event not found
c-no-event-text = Check the link, or choose the event under Events.

## Overview

c-gross = Gross
c-refunded = Refunded
c-net = Net
c-tax = Of which tax
c-booking_fee = Of which fee
c-sold-note = of { $capacity }{ $held ->
    [0] {""}
    [one] , 1 on hold
   *[other] , { $held } on hold
}{ $lent ->
    [0] {""}
   *[other] , { $lent } lent
}{ $waiting ->
    [0] {""}
    [one] , 1 waiting
   *[other] , { $waiting } waiting
}
c-after-discounts = after { $amount } of discounts
c-charged-back = and { $amount } lost in disputes
c-disputed = { $amount } disputed
c-with-tax = includes { $amount } tax
c-settlement = Settlement
c-settlement-fee = The artist’s share is the net without the booking fee.
c-settlement-debts = What you owe buyers is not earned. A debt that you write off stays with the house.
c-settlement-debts-fee = The tables below count all money that you still have, so their fee includes the fee in those debts.
c-settlement-owed = Owed to buyers
c-settlement-written-off = Written off
c-settlement-shares = Subscribers’ shares are what bundles have earned for this date, without their fee. They are not part of the net above.
c-artist-share = Artist’s share
c-subscriber-shares = Subscribers’ shares
c-with-subscribers = Total with subscribers
c-shares-failed = The subscribers’ shares could not be loaded.
c-refund-progress = { $done } of { $orders } orders are settled. { $pending } are under way, and { $failed } must be paid by your staff.
c-hand-back-cash = Cash is not refunded automatically. Your staff hand back { $amount } in total at the box office.
c-hand-back-terminal = Terminal payments are not refunded automatically. Your staff refund { $amount } in total at the terminal.
c-no-sales = No orders yet. Share this link:
c-open-order = Open ({ $number })
c-daily = Takings per day
c-by-level = Price level
c-by-type = Ticket type
c-by-payment = Payment
c-by-rate = Tax rate
c-rate = { NUMBER($percent, maximumFractionDigits: 4) }%
c-by-seller = Seller
c-by-day = Day
c-payment-online = Online
c-payment-cash = Cash
c-payment-terminal = Terminal
c-payment-bundle = Bundle
c-payment-free = Free

## Seats

c-tool = What dragging does
c-tool-move = Move the map
c-tool-rectangle = Select an area
c-by-number = Select by row and number
c-seats-example = Such as 1-4, 9. If empty, the whole row.
c-seats-unknown = No such seat: { $seats }.
c-seats-taken = Already taken: { $seats }.
c-seats-taken-many = { $count } of these seats are already taken.
c-seats-rest-selected = The others are selected.
c-select = Select
c-selected = { $count ->
    [0] No seats
    [one] 1 seat
   *[other] { $count } seats
} selected
c-select-text = Drag over seats, or click them. Then block them, or set them aside for a code. Such seats become small squares.
c-clear = Clear the selection
c-block = Block { $count ->
    [one] 1 seat
   *[other] { $count } seats
}
c-unblock = Unblock { $count ->
    [one] 1 seat
   *[other] { $count } seats
}
c-allocate = Set { $count ->
    [one] 1 seat
   *[other] { $count } seats
} aside
c-release = Put { $count } from “{ $name }” back on sale
c-all-rows = All rows
c-allocation-name = For whom
c-allocation-text = Such as “Press”. Then create a code that unlocks them, under Codes.
c-areas = Standing
c-areas-text = Places that you add go to the waiting list first.
c-area = Area
c-available = Available
c-resize = Change capacity
c-resize-text = In total, including those that are sold.
c-set-aside = Set aside
c-waiting = Waiting list
c-waiting-text = { $waiting ->
    [0] Fans can join when the event is sold out.
    [one] 1 person is on the list.
   *[other] { $waiting } people are on the list.
}
c-nobody-waits = Nobody is waiting.
c-offered = Offered until { $date }
c-position = Number { $position }
c-remove-waiting = Remove from the waiting list
c-remove-waiting-text = { $name } loses their place. Tickets that are offered to them go to the next in line, or back on sale.

## Orders

c-find-order = Find an order
c-find-order-text = Name, e-mail, number or seat
c-all-orders = All orders
c-export-orders = Orders as a spreadsheet
c-export-tickets = Tickets as a spreadsheet
c-orders-found = { $count ->
    [one] 1 order
   *[other] { $count } orders
}
c-no-match = No order matches. Try a part of the name or address.
c-no-orders = No orders yet.
c-no-name = No name
c-number = No.
c-total = Total
c-amount = Amount
c-order = Order { $receipt }
c-order-confirmed = Paid
c-order-partially_refunded = Partly refunded
c-order-refund_owed = Refund owed
c-order-refunded = Refunded
c-order-refund_written_off = Refund written off
c-order-capture_failed = Payment not collected
c-order-charged_back = Charged back
c-order-awaiting_payment = Awaiting payment
c-order-failed = Payment failed
c-erase-guest = Erase buyer’s data
c-erase-guest-text = This erases a guest’s name and e-mail address, also from their other completed orders. The amounts stay. It cannot be undone.
c-erase-guest-erasure_refused = This guest has tickets for a coming event, held places or an open refund. Try again afterwards.
c-erase-guest-wrong_state = This buyer has an account. Ask them to delete it on their account page.
c-resend = Send the e-mail again
c-mailed-to = The tickets go to { $email }.
c-print = Print tickets
c-nothing-to-print = These tickets were refunded or passed on, so there is nothing to print.
c-reissue = { $count ->
    [one] Replace the code
   *[other] Replace the codes
}
c-reissue-text = Do this if tickets are lost or copied. Unused tickets get new codes, and the old ones no longer admit. Check first that you are talking to the holder.
c-reissue-bundle = This covers all dates that are not over, also tickets that were passed on. For one date, open it under “Tickets by date”.
c-reissue-all-dates = For all coming dates of the bundle
c-reissue-now = Replace
c-reissue-skipped = These keep their old code:
c-reissue-used = The ticket is already scanned.
c-reissue-offered = The ticket is offered to someone.
c-reissue-refused = Open that date’s order to see why.
c-ticket-name = Name on the ticket
c-answer = Answer
c-answer-yes = Yes
c-holder = Holder
c-ticket-issued = Valid
c-ticket-offered = Offered to a friend
c-ticket-checked_in = Inside
c-ticket-checked_out = Left
c-ticket-void = No longer valid
c-ticket-transferred = Passed on
c-ticket-past = Not used
c-last-scan = Last scan
c-scanned = { $date }, { $gate }
c-scanned-by-hand = { $date }, { $gate }, by name
c-undo-scan = Undo scan
c-tick-text = Or tick only some of the tickets.
c-refund-all = Refund all tickets
c-refund-online = Only a coordinator can refund an online order.
c-refund-imported-role = Only a coordinator can refund an imported order.
c-refund-some = Refund { $count ->
    [one] 1 ticket
   *[other] { $count } tickets
}
c-refund-amount = Refund { $amount }
c-refund-text = The buyer gets { $amount } back the way they paid. { $count ->
    [one] The ticket no longer admits.
   *[other] The { $count } tickets no longer admit.
}
c-refund-by-hand = This was sold at the box office, so you must hand back { $amount } yourself. { $count ->
    [one] The ticket no longer admits.
   *[other] The { $count } tickets no longer admit.
}
c-keep-off-sale = Do not put the places back on sale
c-owed = A refund failed, and the buyer is still owed { $amount }. Try again, or pay it in another way.
c-order-withheld = Bank decides
c-order-waiting = Refund waits
c-withheld = The buyer has disputed the payment, and may get { $amount } from their bank. Do not pay it. Wait for the bank’s decision: if you win, it is owed again.
c-refund-waiting = Refund waits for your balance
c-waits-for-funds = Your balance at the payment provider does not cover a refund yet. Top it up there, and the refund is paid by itself. Do not pay it in another way.
c-refunds-waiting = Refunds of { $amount } for { $count ->
    [one] 1 order
   *[other] { $count } orders
} wait for your balance at the payment provider. Top it up there, and they are paid by themselves. Do not pay them in another way. Refunds of other events and of bundles need the same balance.
c-repeat-refunds = Send all open refunds again
c-reason-repeated = Repeated after a failure
c-reason-disputed = The payment is disputed
c-reason-too-old = The payment is too old
c-balance = Your balance at the payment provider is { $amount }.
c-balance-text = Online refunds are paid from your balance. Those that it does not cover wait until you top it up at the provider.
c-refund-part = Refund an amount
c-refund-part-text = Up to { $amount } can go back the way the buyer paid. This voids no tickets.
c-refund-part-by-hand = You hand the money back yourself, up to { $amount }. This voids no tickets.
c-refund-range = Enter more than 0, and at most { $amount }.
c-refund-now = Refund
c-refund-elsewhere = Paid in another way
c-write-off = Write off the debt
c-write-off-text = Do this if the buyer does not claim the money. { $amount } stays in your takings. If they come later, you can still refund the amount.
c-refund-again = Refund again
c-paid-elsewhere = I paid it in another way
c-movements = Payments and refunds
c-provider-id = At the provider
c-attempt-created = Payment started
c-attempt-unknown = Payment being checked
c-attempt-authorized = Payment approved
c-attempt-captured = Payment received
c-attempt-failed = Payment declined
c-attempt-queued = Waiting for its turn
c-attempt-requires_action = Waiting for the buyer
c-attempt-voided = Payment withdrawn
c-attempt-capture_failed = Payment not collected
c-refund-requested = Refund under way
c-refund-done = Refund made
c-refund-by-staff = Handed back at the box office
c-handed-back = I have handed back { $amount }
c-refund-disputed = The payment is disputed. You can refund it once the dispute is won.
c-refund-own = These are your own tickets, so the terms for buyers apply. Ask a colleague to refund them.
c-refund-failed = Refund failed
c-dispute-inquiry = The bank has a question
c-dispute-closed = The bank’s question is closed
c-dispute-open = Disputed
c-dispute-lost = Dispute lost
c-dispute-won = Dispute won

## Box office

c-sell-tickets = Sell tickets
c-best-seats = Best seats
c-or-on-map = Or choose on the map
c-area-offer = { $price }, { $count } free{ $lent ->
    [0] {""}
   *[other] , { $lent } lent
}
c-choose-first = Choose at least one ticket.
c-continue = Continue{ $count ->
    [0] {""}
    [one] {" "}with 1 ticket
   *[other] {" "}with { $count } tickets
}
c-to-pay = { $total } to pay
c-held-for = Held for { $time }
c-check-types = The total is not up to date. Check the ticket types, and try again.
c-total-raised = Nothing was sold. The total is now { $total }: the ticket types were changed in another window.
c-sold-elsewhere = These tickets were already sold in another window. You find them under Orders.
c-email-text = With an address, we also send the tickets by e-mail.
c-take-cash = Take { $total } in cash
c-take-terminal = Record { $total } by terminal
c-take-free = Give away for free
c-reserve-for = Reserve under a name
c-reserve = Reserve
c-reserve-text = The tickets stay reserved until they are sold or released. Prices and ticket types are set at the sale. Open the reservation afterwards for a link with which the caller can pay online.
c-reserve-no-code = Tickets with a code cannot be reserved, because a reservation gets its prices at the sale. To reserve, release them and choose again without the code.
c-reserved-until = Reserved until
c-reserved-until-text = Places that are not paid by then go back on sale.
c-extend-reservation = Extend the deadline
c-extend-reservation-text = The link stays the same. No e-mail is sent.
c-extend-reservation-later = Choose a later time than the present deadline.
c-invalid-after_event = Choose a time before the doors of this event close.
c-pay-link = Link to pay online
c-pay-link-text = Anybody who has it can buy these places, and then owns the tickets.
c-held-online = In the online checkout
c-held-online-text = Somebody is buying these places with the link. If you sell or release any, their checkout ends.
c-error-wrong_state-payment_started = These places are being paid online. Check again in a few minutes.
c-reserved-for = Reserved for { $name }
c-reservations = Reservations
c-reservations-count = { $count } for this date
c-reservations-cancelled = These callers get no e-mail about the cancellation. Tell them, then release their tickets.
c-reservation-note = Telephone or note
c-error-wrong_state-reservation_changed = A colleague has just changed this reservation. Check it, and try again.
c-find-reservation = Find a reservation
c-find-reservation-text = Name or telephone
c-no-reservation = No reservation found. To make one, choose tickets and continue.
c-sell-reserved = { $count ->
    [one] Sell 1 ticket
   *[other] Sell { $count } tickets
}
c-release-reserved = { $count ->
    [one] Release 1 place
   *[other] Release { $count } places
}
c-keep-reserved = Keep the reservation
c-being-sold = This reservation is being sold.
c-resume-sale = Continue my sale
c-colleague-sells = A colleague started this sale. Ask them, or wait until their time is up.
c-reservations-of-bundle = { $count } for this bundle
c-reservations-more = More than { $count }
c-renew = Reserve last season’s seats
c-renew-text = Each buyer of the earlier bundle gets a reservation for the same seats, and an e-mail with a link to pay. Do this before the sale opens. If you repeat it, nobody gets a second reservation or e-mail.
c-renew-from = Earlier bundle
c-renew-places = { $count ->
    [one] 1 place
   *[other] { $count } places
} in all will be reserved.
c-renew-price = A place costs { $lowest } today.
c-renew-prices = A place costs { $lowest } to { $highest } today.
c-renew-until = Renew by
c-renew-until-text = Places that are not paid by then go on sale. At the latest: { $date }.
c-renew-send = { $count ->
    [0] Reserve
    [one] Reserve, and send 1 e-mail
   *[other] Reserve, and send { $count } e-mails
}
c-renew-pricing = Sales move this bundle’s price, so renewals would raise their own. Under Settings, choose a fixed price, or tiers that end by time.
c-renew-no-address = Without an e-mail address: { $count }
c-renew-no-address-text = Tell these buyers yourself. Their reservations last until the bundle stops selling.
c-renewed = { $count ->
    [one] 1 place
   *[other] { $count } places
} reserved. { $recipients ->
    [0] Nobody gets an e-mail.
    [one] 1 e-mail is on its way.
   *[other] { $recipients } e-mails are on their way.
}
c-renew-skipped = Not reserved: { $count }
c-renew-not_in_plan = No longer in the plan
c-renew-not_in_bundle = Not in this bundle
c-renew-taken = Taken or blocked
c-renew-buyer_erased = Buyer’s data erased
c-renew-instead = The seat that they bought, { $place }, is reserved instead
c-renewal-of = Renews order { $receipt }
c-renewal-account = The tickets go to the subscriber’s account, unless you enter someone else.
c-print-dates = Print the tickets of all dates
c-tickets-by-date = Tickets by date
c-tickets-by-date-text = Open a date to see its holders and scans, or to change seats or replace a code for that date.
c-date-not-issued = This date has not issued its tickets yet. Try again in a moment.
c-error-wrong_state-seats_lent = A seat is lent to a bundle. Choose another, or give it back first.
c-error-wrong_state-blocked_at_date = A date of the bundle has blocked one of these seats. Unblock it there.
c-error-wrong_state-seats_returned = The bundle’s seats have gone back to its dates. Block or unblock them there.
c-release-hold = Release the tickets
c-sold-for = Sold for { $total }
c-next-sale = Next sale

## Codes

c-codes-text = A code gives a discount, opens a presale, or unlocks places that you have set aside.
c-create-code = Create a code
c-code = Code
c-code-text = Letters and digits, without spaces. Empty limits below mean no limit.
c-discount = Discount
c-or-amount = Or an amount
c-unlocks = Unlocks the places for
c-gives = Gives
c-code-gives-nothing = Enter a discount, choose places to unlock, or make it a presale.
c-code-tickets_max = Most tickets
c-code-uses_max = Most orders
c-code-per_user_max = Most orders per buyer
c-code-per_user_max-text = This counts orders, not tickets: one order can have as many tickets as the event allows per buyer. A personal code counts per member. A shared one counts per account or guest session, and anybody can open another, so only its total limits are firm.
c-code-budget = Most discount in total
c-code-from = Valid from
c-code-until = Valid until
c-code-active = Active
c-code-disabled = Switched off
c-code-not_started = From { $date }
c-code-expired = Expired
c-code-used_up = Used up
c-until = Until { $date }
c-allocations = Set aside
c-allocations-text = Only people with a code can buy these places.
c-allocate-on-map = Set places aside
c-put-on-sale = Put back on sale

## Queue and door

c-pace = Pace
c-pace-text = You can change it at any time. Nobody loses their place.
c-admitted = Admitted
c-inside = Inside now
c-gates = Gates
c-gates-text = Each gate gets a QR code that turns a steward’s phone into a scanner.
c-doors-times = Tickets admit from { $open } until { $close }.
c-gate = Gate
c-gate-name = Name of a new gate
c-gate-example = Such as “Main entrance”
c-gate-exists = This gate is already in the list. Choose another name.
c-gate-dates = Dates of the gate
c-gate-every-date = Every date
c-gate-this-date = Only this date
c-gate-admits = What the gate admits
c-gate-all-tickets = All tickets
c-gate-some-sections = Only some sections
c-gate-exception = On this date: { $sections }
c-sections-filter = Filter sections and areas
c-sections-chosen = { $count } of { $all } selected
c-sections-tick = Select these { $count }
c-sections-untick = Clear these { $count }
c-sections-none = Select at least one section, or choose “All tickets”.
c-sections-without-gate = No gate admits tickets for { $sections }.
c-sections-list = { $more ->
    [0] { $names }
   *[other] { $names } and { $more } more
}
c-add-gate = Add gate
c-in = In
c-out = Out
c-refused = Refused
c-gate-undone = { $count ->
    [one] 1 entry taken back
   *[other] { $count } entries taken back
}
c-connect = Connect a phone
c-reopen-gate = Open again
c-close-gate = Close gate
c-close-gate-text = All phones at “{ $gate }” stop working. Let the phones that you trust upload their offline scans first. Later uploads are only listed as conflicts, so those tickets can admit again.
c-close-gate-series = This closes the gate for the whole series.
c-gate-closed = closed
c-access-text = The steward scans this with their phone’s camera, and needs no account. Anyone who has it can admit people and see their names, until you close the gate or lose your role.
c-access-expires = The code and the link expire on { $date }.
c-access-code = QR code for the steward’s phone
c-access-link = Or send this link
c-needs-https = Phones allow the camera only on pages with HTTPS. Open the console at your public HTTPS address to get a code for them.
c-scan-here = Scan tickets
c-scan-here-text = Which gate are you at? This device scans for as long as you are logged in.
c-open-scanner = Open the scanner
c-conflicts = Conflicts
c-conflicts-text = Phones accepted these scans while they were offline. They do not count, and have changed no ticket.
c-show-order = Show order
c-conflict-bad_code = Not a valid code
c-conflict-wrong_event = For another event
c-conflict-wrong_gate = At the wrong gate
c-conflict-unknown_ticket = Unknown ticket
c-conflict-void = Refunded or cancelled
c-conflict-transferred = Old code of a ticket that was passed on
c-conflict-outside_doors = Outside the doors’ times
c-conflict-already_used = Already used
c-conflict-no_reentry = No re-entry
c-conflict-not_inside = Was not inside
c-conflict-gate_removed = Uploaded after the gate was closed
c-conflict-future_time = Dated in the future

## Settings

c-sale-published = Fans can see the event, but not buy yet.
c-sale-scheduled = The sale opens by itself at the time that you set.
c-sale-on_sale = The sale is open. If you pause or close it, the box office still sells.
c-sale-paused = The sale is paused. People who hold tickets can still pay.
c-sale-closed = The online sale has ended. The box office still sells.
c-sale-cancelled = This event is cancelled. The overview shows how far the refunds are.
c-move-open = Open the sale now
c-move-pause = Pause the sale
c-move-resume = Resume the sale
c-move-close = Close the sale
c-move-reopen = Reopen the sale
c-sold-or-held = Sold or on hold
c-correct = Correct
c-correct-text = Tickets that are sold or on hold keep their price.
c-correct-price = Correct the price
c-reason-public = Buyers can read it in the price history.
c-needs-pause = This is more than the highest price that buyers were promised, so the sale must pause for a moment.
c-pause-and-correct = Pause, correct and resume
c-details = Details and terms
c-details-text = Changes apply at once. The plan and the currency are fixed.
c-start-text = At the venue’s time ({ $zone }). To move the event, postpone it below.
c-save-changes = Save changes
c-save-and-mail = Save and send the e-mails
c-discard = Discard
c-announcement = Announcement
c-announcement-text = Shown on the event’s page and tickets. You see how many people get an e-mail before you send it.
c-announcement-write = Write an announcement
c-announcement-change = Change the announcement
c-announcement-remove = Remove without an e-mail
c-announcement-stays = Without an explanation, this announcement stays: “{ $text }”
c-explanation = Explanation for your audience (optional)
c-message-hint = Everyone can read it. At most 500 characters.
c-message-preview = Preview for the page, the tickets and the e-mail
c-recipients = { $count ->
    [0] Nobody gets an e-mail.
    [one] 1 person gets an e-mail.
   *[other] { $count } people get an e-mail.
}
c-call-off = Postpone or cancel
c-call-off-text = You see who is affected before anything happens.
c-postpone = Postpone
c-set-date = Set the new date
c-postpone-text = Tickets stay valid. Holders who gave an address get an e-mail.
c-unreachable-reservations = { $count ->
    [one] 1 reservation gets no e-mail. Tell the caller yourself.
   *[other] { $count } reservations get no e-mail. Tell the callers yourself.
}
c-unreachable-orders = { $count ->
    [one] 1 order has no address, and gets no e-mail.
   *[other] { $count } orders have no address, and get no e-mail.
}
c-already-scanned = { $count ->
    [one] 1 ticket is already scanned.
   *[other] { $count } tickets are already scanned.
} If the start moves more than 6 hours later, or is left open, you choose next whether they admit again. Otherwise they stay used.
c-new-start = New start
c-new-start-text = At the venue’s time ({ $zone }). Leave it empty if you do not know it yet.
c-cancel-event = Cancel the event
c-cancel-text = All tickets become invalid. This cannot be undone.
c-type-name = Type “{ $name }” to confirm
c-affected = This affects { $orders ->
    [one] 1 order
   *[other] { $orders } orders
} with { $tickets ->
    [one] 1 ticket
   *[other] { $tickets } tickets
}, worth { $amount }.
c-back-online = { $amount } was paid online, and is refunded automatically.
c-back-cash = { $amount } was paid in cash. Your staff must hand it back.
c-back-terminal = { $amount } was paid by terminal. Your staff must refund it there.
c-back-paypal = { $amount } was paid with PayPal, and is refunded automatically.
c-back-paypal-old = { $amount } was paid with PayPal. Payments of the last 179 days are refunded automatically. Your staff must pay back older ones in another way.
c-back-disputed = { $amount } is disputed, and is not refunded automatically. If you win the dispute, your staff must refund it.
c-back-bundle-online = Up to { $amount } is refunded online, automatically.
c-back-bundle-in_person = Your staff must hand back up to { $amount } at the box office.
c-back-bundle-by_hand = Up to { $amount } is not refunded automatically. { c-by-hand-or-wait }
c-by-hand-or-wait = If a payment is too old for PayPal, your staff must pay it back in another way. If it is disputed, wait for the bank’s decision. Each order says which applies.
c-shares-online = Online buyers of “{ $name }” get this date’s share back automatically: { $amount } in addition.
c-shares-in_person = Your staff must hand back this date’s share of “{ $name }” at the box office: { $amount } in addition.
c-shares-by_hand = Some buyers of “{ $name }” do not get their share automatically: { $amount } in addition. { c-by-hand-or-wait }
c-cancel-bundle-dates = { $count ->
    [0] No date is still to come, so nothing is refunded.
    [one] Buyers get the share of the 1 coming date back.
   *[other] Buyers get the shares of the { $count } coming dates back.
}{ $played ->
    [0] {""}
    [one] {" "}The date that has taken place is not refunded.
   *[other] {" "}The { $played } dates that have taken place are not refunded.
}
c-cancel-bundle-text = The bundle’s tickets for coming dates become invalid. The dates stay on sale. This cannot be undone.

c-payment-card = Card, online
c-payment-paypal = PayPal
c-presale = Presale
c-presale-text = People with this code can buy before the sale opens. With a queue, it must unlock places.
c-presale-unscheduled = Only for a sale that opens at a later, fixed time.
c-presale-from = Enter when the presale begins.
c-personal = Personal
c-personal-text = Works only with a link for each member, and limits count per member. Recommended for a sale in demand.
c-personal-advice = Anybody can pass a shared presale code on to a reseller. For a sale in demand, create a personal code instead.
c-code-link = Link
c-code-link-text = Opens the event with this code, for anybody who has the link.
c-link-copy = Copy link
c-link-copied = Copied.
c-link-not-copied = The browser did not allow this. Select the text and copy it.
c-member-links = Create links
c-members = Members
c-members-text = One e-mail address, number or name per line, or rows from a spreadsheet. The list is not stored.
c-members-heading = The first row has the names of the columns
c-members-column = Column that identifies a member
c-members-column-text = Choose the same one next time, so that nobody gets a second link.
c-members-row = The whole row
c-members-repeated = Rows with a repeated or missing member: { $count }. A repeated member gets the same link, and a missing one gets none.
c-members-missing = No link for line { $lines }.
c-members-none = Enter at least one member.
c-members-save = Download links as CSV
c-members-saved = Links created: { $count }
c-exchange = Exchange
c-exchange-reason = Exchange
c-exchange-date = New date
c-exchange-go = Choose seats
c-exchange-text = { $count ->
        [one] For another date or price level, you sell at today’s price. That refunds { $refund } for the old ticket.
       *[other] For another date or price level, you sell at today’s price. That refunds { $refund } for the { $count } old tickets.
    }
c-exchanging = { $count ->
        [one] Exchange: this sale refunds a ticket of order { $receipt }.
       *[other] Exchange: this sale refunds { $count } tickets of order { $receipt }.
    }
c-order-from-bundle = These tickets are part of { $name }. Its order has the payment and the buyer’s answers:
c-exchange-order = Open the old order
c-exchange-stop = End the exchange
c-exchange-refund = Refund: { $refund } ({ $by })
c-difference-take = Take only the difference: { $amount }
c-difference-give = Hand back the difference: { $amount }
c-difference-apart = Take the full price. The refund goes the way of the old payment.
c-exchange-changed = Nothing was sold: the refund has changed, or is no longer possible. Check the old order.
c-exchange-unfinished = The new tickets are sold, but the old ones are not refunded yet.
c-exchange-transferred = The old tickets were transferred. The refund goes to the buyer, not to their holder.
c-exchange-holders = These tickets belong to different people. Exchange those of each person separately.
c-exchange-answers-lost = The names and answers could not be copied. Enter them again: the old order still has them.
c-exchanged = The old tickets are void, and { $refund } is refunded.
c-replaces-pending = An exchange. The old tickets are refunded once this payment is captured.
c-replaces-done = An exchange. { $refund } was refunded for the old tickets.
c-replaces-refused = The exchange failed, so the buyer has paid for both orders.
c-replaces-cancelled = An exchange that did not take place.
c-exchange-counts = Tickets: { $old } returned, { $sold } new
c-exchange-impossible = You cannot refund these tickets, so you cannot exchange them for another date or price level.
c-exchanged-owed = The old tickets are void. You owe the buyer { $refund }: pay it in another way, and record that in the old order.
c-refund-too-old = The payment is too old for the provider to refund it. The order will show the amount as owed, and you must pay it in another way.
c-move-text = Other seats of the same date and price level cost nothing. The tickets get new codes.
c-moving = { $count ->
        [one] Choose a new seat for order { $receipt }. In the same price level, it costs nothing.
       *[other] Choose { $count } new seats for order { $receipt }. In the same price level, they cost nothing.
    }
c-move-best = Select the best seats
c-moved = Tickets changed
c-moved-text = The old codes no longer work. Holders with an e-mail address get the new ones by e-mail.
c-error-wrong_state-other_allocation = These tickets are from an allocation. Choose seats within it.
c-error-wrong_state-same_seats = The tickets already have these seats. Choose others.
c-move-used = A ticket has been scanned, so it cannot simply move to another seat.
c-move-offered = A ticket is offered to someone, so it cannot simply move to another seat.
c-owed-after-dispute = After the dispute, the buyer is still owed { $amount }. Refund it, or pay it in another way.
c-refund-voids = { $count ->
        [one] The ticket no longer admits.
       *[other] The tickets no longer admit.
    }
