### The waiting page. The node reads these texts too.

wait-queue = Queue
wait-busy = One moment ...
wait-postponed = Postponed
wait-progress = How far the queue has come to your number
wait-free = Tickets left
wait-price = Price
wait-price-free = Free
wait-price-range = { $min } to { $max }
wait-price-moves = Prices can rise and fall between { $floor } and { $ceiling }. Your price is fixed once you hold tickets.
wait-price-tiers = Prices change in steps between { $floor } and { $ceiling }. Your price is fixed once you hold tickets.
wait-people = People in the queue
wait-waitlist = Go to the waiting list
wait-help = This page updates by itself. Once you have joined, you can close it: your place is kept. On another device, join in the same way as here to find it again.
wait-plain = If this page does not work, use the simple one.
wait-minutes = { $count } { $count ->
    [one] minute
   *[other] minutes
}
wait-hours = { $count } hours

## Joining

wait-join = Join the queue
wait-join-early = It does not matter when you join.
wait-join-late = You are number { $number } if you join now.
wait-join-as = You join as { $name }.
wait-drained = Join and enter
wait-drained-text = Everyone can enter now, without waiting.
wait-email = E-mail
wait-address-meant = Did you mean { $meant }?
wait-address-incomplete = This address looks incomplete. Check it.
wait-address-correct = Yes, correct it
wait-address-keep = Keep { $typed }
wait-password = Password
wait-code = Code from the e-mail
wait-send-code = Send me a code
wait-code-sent = We are sending you a code. This can take some minutes.
wait-no-email = No e-mail? Try again
wait-with-account = Join with your account
wait-log-in = Log in and join
wait-other-way = Join in another way
wait-invitation = You need an invitation. Open the link in it.
wait-prove = Join the presale
wait-prove-text = Tickets are limited per person, so confirm who you are. Then you can buy without waiting.

## Waiting

wait-joined = You are in the queue
wait-joined-early = It does not matter when you joined.
wait-number = You are number { $number }
wait-seats = { $free } { $free ->
    [one] ticket is
   *[other] tickets are
} left.
wait-likely = Numbers up to about { $last } usually get one.
wait-unlikely = Numbers above { $last } rarely get one.
wait-none-free = Nothing is left at the moment, except perhaps accessible places. Once all other tickets are sold, those that come back go to the waiting list first.
wait-kept = The free places are kept for tickets that cover several dates, until { $time }. Those that are left then go on sale.
wait-ahead = { $ahead } { $ahead ->
    [one] person is
   *[other] people are
} before you.
wait-ahead-for = { $ahead } { $ahead ->
    [one] person is
   *[other] people are
} before you, which takes about { $duration }.
wait-paused = The queue is paused
wait-paused-turn = It is your turn when it continues. If you have already entered on another device, you can enter here now.
wait-sales-paused = Sales are paused. Nobody loses their place.
wait-opens = Tickets go on sale at { $time }.
wait-not-open = Tickets are not on sale yet.
wait-cancelled = This event is cancelled
wait-closed = Sales have ended

## Entering

wait-turn = It is your turn
wait-turn-text = You have { $duration } to hold tickets once you enter. Your turn does not expire, but tickets can run out.
wait-enter = Enter and choose tickets
wait-enter-as = You enter as { $email }.
wait-replaces-account = This place does not belong to your account { $email }. To use it, you buy as a guest, and this browser logs out.
wait-log-out-and-enter = Log out and enter
wait-needs-email = Enter your e-mail address. Your tickets are sent there.
wait-entered = You can choose tickets
wait-entered-text = You have until { $time } to hold them.
wait-choose = Choose tickets

## The draw

wait-draw = Draw
wait-draw-at = At { $time }, a draw decides the order of everyone who has joined by then.
wait-draw-now = Now comes the draw. It takes place in a moment.
wait-draw-beacon = Now comes the draw. It uses a public random number ({ $beacon }) that nobody knows yet.
wait-draw-late = Now comes the draw. It waits for a public random number ({ $beacon }), which is late.
wait-draw-none = None, nobody joined early
wait-draw-done = Has taken place
wait-rules = How the order is decided
wait-rules-order = Everyone who joins before the draw has the same chance. If you join later, you are placed behind them, in order of arrival.
wait-rules-limits = Nobody can choose a position, and anyone can recompute the draw. But it does not stop people who join with several identities. And the organiser could add people until the result suits them, unless the list is published before a public random number decides.
wait-check = Check my position
wait-check-right = Your browser has recomputed it: you are in the list of the draw as number { $number }, and your position follows from the promised secret.
wait-check-secret = The secret of the draw is not the one that was promised.
wait-check-list = You are not in the list of the draw.
wait-check-seed = The draw was not computed as announced.

## Failures. A refusal has the text of its reason, or else that of its code.

wait-failed = Something went wrong
wait-crowded = Many people are here right now. Trying again in { $seconds } seconds.
wait-offline = No connection. Trying again in { $seconds } seconds.
wait-keep-open = Keep this page open.
wait-too-many = Too many requests. Try again in { $duration }.
wait-network = If you are on a shared wifi, try mobile data.
wait-error = That did not work. Reload the page, and try again.
wait-error-validation_failed = Check your e-mail address or your link, and join again.
wait-error-wrong_code = That is not the code from the e-mail.
wait-error-not_accepted = You cannot join this queue in that way.
wait-error-other_person = Log in to the shop with the address that you joined with.
wait-error-unauthenticated = You are not logged in.
wait-error-bad_credentials = Wrong e-mail or password.
wait-error-second_factor_required = Log in to the shop first, then reload this page.
wait-error-account_suspended = This account is suspended. Contact the organiser.
wait-error-email_unconfirmed = Confirm your e-mail address first. You can ask for the link in your account.
wait-error-forbidden = This account, or its e-mail address, is too new for this queue.
wait-error-queue_full = The queue is full.
wait-error-paused = The queue is paused. Nobody loses their place.
wait-error-not_your_turn = Other people are before you.
wait-error-not_in_queue = Join the queue again. Your time to buy is over, or your place is no longer valid.
