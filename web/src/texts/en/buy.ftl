## Seats

seats-title = Choose seats
section = Section { $name }
row = Row { $row }
seat = Seat { $seat }
row-seats = Row { $row }, { $count ->
    [one] seat
   *[other] seats
} { $seats }
seat-held = on hold
seat-sold = sold
seat-blocked = not for sale
seat-lent = lent to a bundle
kind-accessible = wheelchair space
kind-companion = companion seat
kind-restricted = restricted view
accessible = accessible
unreserved = General admission
free-from = { $amount ->
    [0] { $count } free
   *[other] { $count } free, from { $price }
}

## The map and the seat list

map-unavailable = not available
map-sold-out = sold out
map-kept = kept until { $day }
stage = Stage
pitch = Pitch
map-label = Seat map. Move with the arrow keys, and zoom with plus and minus. To choose with the keyboard, open the seat list.
legend = Legend
zoom-in = Zoom in
zoom-out = Zoom out
show-list = Seat list
show-map = Map
sections = Sections
all-sections = All sections
all-rows = All rows

## Offers and the selection

together = { $count ->
    [one] 1 seat
   *[other] { $count } together
}
change = Change
done = Done
people = People
fewer = Fewer
more = More
max-price = Highest price
max-price-any = Any
want-accessible = Wheelchair space
offers = Offers
each = each
no-offers = { $count ->
    [one] No such seat is free. Change what you are looking for.
   *[other] No { $count } seats are free together. Choose on the map, or change what you are looking for.
}
picked = Your choice
remove = Remove
none-seats = No seats yet
none-tickets = No tickets yet
count-seats = { $count } seats
count-tickets = { $count ->
    [one] 1 ticket
   *[other] { $count } tickets
}
count-in-row = { $count ->
    [one] 1 seat
   *[other] { $count } seats
}, row { $row }
continue = Continue
find-seats = Find seats
find-tickets = Find tickets
holding = Holding …
queue-first = This sale has a queue
queue-go = Join the queue

## Advice while choosing

got-it = OK
dismiss = Not now
advice-taken = { $places } { $count ->
    [one] was
   *[other] were
} just taken.
advice-instead = { $places } { $count ->
    [one] is
   *[other] are
} free, for { $price }.
advice-choose = { $count ->
    [one] Choose another one.
   *[other] Choose others.
}
advice-alone = This leaves { $count ->
    [one] seat
   *[other] seats
} { $seats } alone.
advice-take-too = { $count ->
    [one] Take it too?
   *[other] Take them too?
}
advice-take = { $count ->
    [one] Take it
   *[other] Take them
}
advice-move = Move over by one seat.
advice-wheelchair = Seat { $seats } is a space for a wheelchair, without a chair. Do you need it?
advice-companion = This is the companion seat of wheelchair space { $seats }. Take both, or choose another seat.
advice-need = I need the space
advice-held = Your tickets are held. Pay for them, or release them to choose others.
limit = The limit is { $limit } per person. Remove a ticket to choose another.
area-short = { $available ->
    [0] { $area } has no tickets on sale right now. Choose something else.
   *[other] { $area } has only { $available } left, so we changed your choice. Check it and continue.
}
repriced-total = The price has just changed. The new total is { $total }. Continue to accept it.

## A guest's details, and promo codes

details-title = Who’s going?
details-email = E-mail for your tickets
to-payment = Continue to payment
code-change = Change code
code-prove = Confirm who you are
code-other-member = You have already used another member’s link, so this order continues as a new guest. You can use the same address. Your earlier tickets stay valid, and are in your e-mail or your account.
code-other-person = In this presale, you buy with the address that you confirmed: { $email }.

## The waiting list

wait-title = Waiting list
wait-how = Join the waiting list. When tickets come back, we hold them for the first in line and send an e-mail.
waitlist-log-in = Log in to join
wait-account = Create an account to join
waitlist-join = Join the waiting list
wait-change = Save changes
wait-to-end = With fewer tickets or a higher price, you go to the end of the list.
wait-to-end-queue = With fewer tickets or a higher price, you go to the end of the list, unless you have your place from the queue.
error-wrong_state-other_account = You are already on this list with another account for the same mailbox. Log in with that one.
error-wrong_state-seats_on_sale = Tickets that fit are on sale right now. Reload the page to choose them.
error-wrong_state-waitlist_full = The waiting list is full. Try again later.
error-wrong_state-seats_held = Tickets are already held for you. You find them under Tickets.
wait-confirm = Confirm your e-mail first
wait-confirm-text = Offers come by e-mail, so the waiting list needs a confirmed address. Enter your password, and we’ll send a link to { $email }.
wait-confirm-send = Send link
wait-confirm-sent = You are not on the list yet. Open the link that we sent to { $email }, then join here.
waitlist-position = You are number { $position } in line, for { $count ->
    [one] 1 ticket
   *[other] { $count } tickets
}. We’ll send an e-mail when it’s your turn.
waitlist-offer = It’s your turn. { $count ->
    [one] 1 ticket is
   *[other] { $count } tickets are
} held for you until { $until }.

## The link of a reservation

reserved-title = Your reservation
reserved-renewal = Renew your places
reserved-until = Reserved for you until { $date }.
reserved-prices-until = These prices apply until { $date }, and then they change.
reserved-rest = The places that you leave out stay reserved. You can pay for them with the same link.
reserved-choose = Choose at least one place.
reserved-account = Do you have an account?
reserved-back = Back to the reservation
reserved-to-event = Go to the event’s page
reserved-not-held = We could not hold these places again. Nothing was charged.
reserved-being-paid = A payment for this reservation is running. If it is yours, finish it where you began. If it fails, try again here.
reserved-no-link = Open your link again
reserved-no-link-text = This tab no longer has the link of your reservation. You find it in the message from the organiser.
reserved-gone = This reservation is no longer open
reserved-gone-text = It is already paid, or its places were released, for example after its deadline. If you have paid, your tickets are in your e-mail. Otherwise, check that the link is complete, or ask the box office.
reserved-expired = This reservation has expired
reserved-expired-text = The time to pay is over. Ask the box office whether your places are still free.
reserved-paused = Sales are paused
reserved-paused-text = You can pay as soon as sales continue. Stay on this page, or open your link again later.
reserved-closed = Sales have ended
reserved-closed-text = This reservation can no longer be paid online. Ask the box office.
reserved-cancelled = This event is cancelled
reserved-cancelled-text = There is nothing to pay for this reservation.
error-wrong_state-reservation_changed = The box office is changing this reservation, or has just done so. Check the places, and try again in a few minutes.
error-wrong_state-reservation_expired = { reserved-expired-text }

## The checkout

pay-title = Pay
time-left = { $time } left
discount = Code { $code } saves { $amount }
pay-mail = Tickets go to
other-address = Use another address
other-address-text = We release your tickets and hold them again at once. If many people want them, someone else may get them first.
earlier-tickets = This browser has earlier tickets of { $email }
earlier-keep = Keep them here
earlier-keep-text = If that address is mistyped, this is your only copy.
earlier-remove = Remove them from this browser
earlier-remove-text = They stay valid, and the link in their e-mail opens them again.
other-hold = { $held } ({ $time } left). You can pay for that after this order.
other-address-queue = Your turn in the queue belongs to { $email }, so this order must use that address.
types-title = Who are the tickets for?
types-full = Full price
types-place = { $area }, ticket { $number }
types-fixed = A payment was started, so the prices are fixed. To change them, release the tickets and choose again.
types-no-code = Reduced prices cannot be combined with a code. To get them, release the tickets and choose again without the code.
types-too_many = “{ $name }” is limited to { $most } per order. Change another ticket first.
types-unaccompanied = “{ $name }” is only sold together with a regular ticket. Keep your most expensive ticket at the full price.
types-no_companion_seat = “{ $name }” is only sold for a companion seat.
error-ticket_type_refused-no_companion_seat = A companion’s ticket needs a companion seat. Choose one, or ask the box office.
pay-total = Pay { $total }
pay-instead = Pay { $total } this way instead
pay-free = Get free tickets
paying = Paying …
pay-waiting = Waiting for the confirmation …
pay-queued = Waiting for your turn …
pay-queued-text = Many people are paying right now. Your tickets stay held, and we send your payment as soon as we can. Keep this page open, because you may have to confirm it.
pay-accept = By ordering, you accept the
pay-terms = terms of sale
why-name = Staff at the door can find your tickets by it.
pay-contact = Contact { $name }
pay-age = Minimum age: { $age }.
release = Release seats
release-tickets = Release tickets
test-mode = Test mode. You will not be charged.
test-card = Card { $digits }
card-pm_test_ok = pays
card-pm_test_declined = is declined
card-pm_test_3ds = asks the bank
card-pm_test_lost_answer = pays slowly
card-incomplete = Check your payment details above, and try again.
card-not-loaded = The payment form did not load. Your tickets are still held. Check your network and any content blocker.
card-not-sent = We could not send your payment details, and nothing was charged. Check your network and try again.
bank-asks = You still have to confirm this payment.
bank-open = Confirm the payment
pay-failed = The payment did not go through. Your tickets are still held. Try again, or pay in another way.
pay-raised = The total is now { $total }: the ticket types were changed, perhaps in another window. Check them before you pay.
pay-unavailable = { error-payments_unavailable }
pay-impossible = This shop cannot take payments. Ask the organiser how to buy these tickets.
pay-other-method = You cannot pay in this way right now, and nothing was charged. Please choose another way.
pay-paypal-gone = PayPal is not available right now, so we have reset the form. Nothing was charged, and your tickets are still held. Please enter your card and pay again.
pay-declined-last = Too many payments failed, so your hold has ended.
pay-log-in = Log in with the account that holds these tickets.
hold-ended = Your hold has ended.
hold-over = Your time is up.
hold-released = These tickets were released, perhaps in another window.
hold-link-reused = The link of this reservation was used again, in another window or by someone else.
hold-blocked = The organiser has taken at least one of these seats off sale.
hold-reservation-taken = The box office has taken over this reservation.
hold-reservation-released = The box office has released places of this reservation.
hold-place-voided = The organiser has removed your place in the queue.
hold-revoked = The organiser has ended your hold.
hold-not-charged = Nothing was charged.
still-free = { $places } { $count ->
    [one] is
   *[other] are
} still free.
maybe-free = Nothing was charged. You can try to hold the same tickets again.
hold-again = { $count ->
    [one] Hold it again
   *[other] Hold them again
}
hold-lost = We could not hold the same tickets again. Nothing was charged. Choose others.
hold-unknown = These tickets are no longer held for you. Choose again.
choose-again = Choose again

## Refused holds and payments, by the code of the problem and its reason

error-seat_unavailable = Some of these seats are not available. Choose others.
error-no_matching_seats = Not enough tickets are left. Try fewer people or a higher price.
error-orphan_seats = This leaves a single seat alone. Take it too, or move over by one.
error-sold_out = Nothing is free right now. Tickets often come back within minutes, so try again soon.
error-sale_not_open = Tickets are not on sale right now. Try again later.
error-price_changed = The price has just changed. Check the new total before you continue.
error-admission_required = Your time to choose is over. Join the queue again.
error-address_limit = People in your network have too many unpaid or free tickets. Try again later, or from another connection, such as mobile data.
error-promo_refused-too_many_tickets = This code covers fewer tickets. Choose fewer, or remove the code.
error-promo_refused-no_discount = This code would save you nothing in this exchange. Remove it, and keep it for another time.
error-promo_refused-over_budget = What is left of this code does not cover any of these tickets. Remove it, or try another.
error-promo_refused-not_for_these_seats = This code is for other tickets. Choose again, or remove the code.
error-promo_refused-pass_required = Confirm who you are to buy in this presale.
error-payment_declined = Your payment was declined. Your tickets are still held. Try another way to pay.
error-payment_declined-insufficient_funds = Your funds are not sufficient. Your tickets are still held. Try another way to pay.
error-payment_declined-expired_card = Your card has expired. Your tickets are still held. Try another card.
error-card_limit = This payment method has paid for too many tickets to this event. Your tickets are still held. Try another way to pay.
error-too_many_declines = Too many payments were declined in your network. Nothing was charged. Your tickets are held only until the timer ends.
error-payments_unavailable = We cannot take payments right now. Nothing was charged, and your tickets are still held. Try again in a moment.
error-payment_in_progress = Your payment is still running. Wait a moment.
error-wrong_state-type_not_on_sale = This ticket type is no longer on sale. Choose another.
error-wrong_state-amount_unpayable = This total cannot be paid online. Choose more tickets, or others.
error-wrong_state-discounted = Reduced tickets cannot be combined with a discount code.
error-wrong_state-payment_started = A payment has started, so the total is fixed. Release the tickets to choose again.
error-wrong_state-too_many_payments = This order takes no more payments. Release the tickets, and choose again.
error-wrong_state-email_unconfirmed = For more time, you need an account with a confirmed e-mail address.
invalid-payment_method = We could not use this payment method. Nothing was charged. Try again.

card-pm_test_paypal = asks you to approve
exchange-choose = Exchange: choose { $count }
exchange-limit = You are exchanging { $limit }. Remove one to choose another.
exchange-amounts = You pay { $paid } now, and get { $refund } back in a few days.
exchange-void = { $count ->
        [one] Your old ticket becomes void.
       *[other] Your { $count } old tickets become void.
    }
exchange-deducted = That is after a deduction of { $amount }.
exchange-nothing = { $count ->
        [one] Your old ticket becomes void, and you get no money back for it.
       *[other] Your { $count } old tickets become void, and you get no money back for them.
    }
exchange-no-better = If your old tickets had a higher deduction for refunds, it applies.
error-wrong_state-exchange_count = Choose as many tickets as you are exchanging.
invalid-replaces = Your tickets cannot be exchanged for this date. Choose another.
exchange-cheaper = Your new choice is { $surplus } cheaper. We do not return that difference.
exchange-surplus = { $count ->
        [one] Includes { $surplus } carried over from your old ticket
       *[other] Includes { $surplus } carried over from your old tickets
    }
exchange-old-price = { $total }, as before
exchange-log-in = Log in to continue your exchange. If you bought as a guest, open the link in your e-mail, and start there.
exchange-other-account = The tickets of this exchange are not in the account of { $email }. Log in with the one that has them.
exchange-buy = Buy new tickets instead
exchange-over-limit = For another price category, ask the box office. Online, your old and new tickets together would exceed the limit of { $limit } per person.
exchange-keeps-seat = To keep a seat, start again, and exchange only the other tickets.
exchange-needs-code = To take these tickets in another price category, add your code.
exchange-other-hold = You hold other tickets
exchange-release = Release them
exchange-waitlist = The waiting list is only for new purchases. You cannot exchange tickets through it.
move-choose = { $count ->
        [one] Choose a seat
       *[other] Choose { $count } seats
    }
move-no-offers = We have no other seats to suggest. Look for free ones on the map.
move-current = Current seat
move-free = No charge
move-title = { $count ->
        [one] Change your seat?
       *[other] Change your seats?
    }
move-area = Change area
move-from = Current
move-to = New
move-text = { $count ->
        [one] You pay nothing. Your ticket gets a new code, and the old one stops working, also on paper.
       *[other] You pay nothing. Your tickets get new codes, and the old ones stop working, also on paper.
    }
move-confirm = { $count ->
        [one] Change seat
       *[other] Change seats
    }
move-instead = Still free: { $places }.
error-wrong_state-other_level = Choose tickets in the same price category.
error-wrong_state-other_allocation = These tickets are from a block of seats that was set aside. Choose seats within it.
error-wrong_state-same_seats = The tickets already have these seats. Choose others.
