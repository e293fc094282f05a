## Header and footer

skip = Skip to content
nav-main = Main
nav-search = Search
nav-tickets = Tickets
nav-account = Account
nav-console = Console
log-in = Log in
log-out = Log out
replaces-account = This logs you out of your account { $email }.
hold-would-end = { $held }. Pay first: going on releases that hold.
log-out-failed = You are still logged in, because the shop did not confirm the log-out. Check your network and try again. On a shared device, you can also delete this site’s data in the browser.
log-out-others-failed = Your other devices may still be logged in. Log in and try again.
search-label = Search events
search-placeholder = Artist, team, venue or city
suggestions = Suggestions
suggestion-event = Event
suggestion-performer = Performer
suggestion-venue = Venue
suggestion-city = City
held-label = Held for you
held-seats = { $count ->
    [one] 1 seat for { $event } is held for you
   *[other] { $count } seats for { $event } are held for you
}
held-tickets = { $count ->
    [one] 1 ticket for { $event } is held for you
   *[other] { $count } tickets for { $event } are held for you
}
pay-now = Pay now
lost-tickets = Lost your tickets?
site-seller = Seller: { $seller }
site-organiser = Organiser: { $name }, { $email }
site-tax-id = Tax ID: { $id }
site-legal-notice = Legal notice
site-terms = Terms
site-privacy = Privacy

## Words that many pages use

close = Close
answers-check = Check the marked fields above.
standing = Standing
try-again = Try again
show-tickets = Show my tickets
all-events = See all events
offline = You’re offline. Your tickets still work.
unavailable = This page did not load.
free = Free
date-day = { $weekday } { $day }
date-time = { $weekday } { $day }, { $time }
hours-minutes = { $hours } h { $minutes } min
days-hours = { $days } days { $hours } h
date-unknown = New date to be announced
fee-included = Includes a fee of { $amount }
tax-included = Includes { $taxes }
tax-at-rate = { $amount } tax ({ NUMBER($percent, maximumFractionDigits: 4) }%)
wrong-address = Wrong address?
wrong-address-text = If the e-mail does not reach you, your tickets still work. They stay in this browser, so do not log out. The box office can also find them by your name and print them.
send-tickets-here = Send my tickets here
field-email = E-mail
field-name = Name
field-password = Password

## Sales and refunds

sale-opens = Opens { $date }
sale-later = Not on sale yet
sale-paused = Sales paused
sale-closed = Sales ended
sale-over = This event is over
announcement = From the organiser
sale-cancelled = Cancelled
sale-held = Last tickets on hold
sale-sold-out = Sold out
sale-kept = Places kept until { $date }
sale-kept-over = More tickets soon
sale-none-now = None on sale right now
about-kept = Some places are kept for tickets that cover several dates. Those that are not sold by { $date } then go on sale here.
kept-buy = Buy { $name }
sale-few = { $count } left
sale-tier-left = { $count } left at { $price }, then { $next }
refunds-staff = Ask the organiser for refunds. If the event is cancelled, you get your money back.
refunds-nobody = No refunds, unless the event is cancelled.
bundle-same-seat = You pay once, and have the same seat on all dates.
bundle-same-area = You pay once, and get a ticket for each date.
bundle-share = If a date is cancelled, you get its part of the price back.
bundle-share-due = { $count ->
    [one] 1 of the { $all } dates is cancelled. You pay the full price, and we then refund that date’s part of it.
   *[other] { $count } of the { $all } dates are cancelled. You pay the full price, and we then refund their parts of it.
}
bundle-cancelled = You get back the part of the price for the dates that had not begun. Tickets for earlier dates stay valid.
bundle-refunds-staff = Ask the organiser for other refunds.
bundle-refunds-nobody = There are no other refunds.
refunds-over = It is too late for refunds, unless the event is cancelled.
refunds-before = { $hours ->
    [0] the doors open
    [one] 1 hour before the start
   *[other] { $hours } hours before the start
}
reentry-daily = Valid on every day. To come back on the same day, have your ticket scanned when you leave.
reentry-out_then_in = To come back in, have your ticket scanned when you leave.
reentry-times = { $times ->
    [one] A ticket admits once.
   *[other] A ticket admits { $times } times.
}
refunds-full = Full refund until { $until }.
refunds-part = Refund until { $until }, with a deduction of { $kept }.
refunds-share = { $percent }% of the price
refunds-fixed = { $amount } per ticket

## Failed requests, by the code of the problem. Each says what to do next.

retrying = This takes longer than usual. Still trying …
error-network = No connection. Check your network and try again.
error-unreadable = We could not read the response. Reload the page.
error-unavailable = The shop is not responding. Try again in a moment.
error-no_quorum = Part of our system is down. Try again in a moment. Nothing is booked or charged twice.
error-overloaded = Many people are here right now. Try again in a moment. Nothing is booked or charged twice.
error-not_ready = The shop is starting. Try again in a moment.
error-restoring = The shop is closed for maintenance. Try again in a few minutes.
error-upgrading = The shop is being updated. Try again in a few minutes.
error-request_timeout = Your connection is too slow right now. Try again.
error-interrupted = The connection broke, so this may or may not have gone through. Check your network and try again. Nothing is booked or charged twice.
error-outcome_unknown = We could not confirm your request. Try again. Nothing is booked or charged twice.
error-internal = Something went wrong on our side. Check your tickets before you try again.
error-other = That did not work. Reload the page, and try again.
error-rate_limited = Too many requests. Wait a minute and try again.
error-wait = There are too many requests right now.
error-wait-seconds = Try again in { $seconds } seconds.
error-wait-minutes = Try again in { $minutes } minutes.
error-wait-hours = Try again in { $hours } hours.
error-wait-network = If you are on a shared wifi, try mobile data.
error-too_soon = That was too quick. Wait a few seconds and try again.
error-quota_exceeded = You have done this too often. Try again later.
error-bad_credentials = Wrong e-mail or password. Try again, or ask for a new password.
error-account_suspended = This account is suspended. Contact the organiser.
error-email_taken = An account with this e-mail already exists. Log in instead. If you did not create it, choose “Lost your password?” there.
error-email_unconfirmed = Confirm your e-mail address first. You can ask for the link in your account.
error-unauthenticated = Log in to continue.
error-forbidden = This account is not allowed to do that. Log in with another one.
error-not_found = We could not find that. Check the link, and that you use the right account.
error-link_expired = This link has expired or was already used. Ask for a new one.
error-link_expired-other_account = This link is for another account. Log in with the one that it was sent for.
error-event_archived = This event is over, so its tickets can no longer change. For questions, ask the organiser.
error-archive_unavailable = We can’t read the records of this past event right now. Try again later.
error-limit = The limit is { $limit } tickets per person, and you already have { $have }. Tickets in your other accounts can count, too.
error-limit-first = The limit is { $limit } tickets per person. Choose fewer.
invalid-query = We can’t search for that. Shorten the text, or remove a filter.
invalid-email = Enter an e-mail address such as ada@example.com.
invalid-any = An entry is not valid. Check it, and try again.
invalid-any-empty = A field is empty. Fill it in.
invalid-any-control_character = The text has a character that cannot be shown. Type it again instead of pasting it.
invalid-any-direction_character = { invalid-any-control_character }
invalid-any-too_long = { $limits ->
    [known] Use at most { $most } characters.
   *[unknown] The text is too long. Shorten it.
}
invalid-any-too_many = { $limits ->
    [known] Choose at most { $most }.
   *[unknown] These are too many. Choose fewer.
}
invalid-any-out_of_range = { $limits ->
    [known] Enter a number from { $least } to { $most }.
    [least] Enter at least { $least }.
   *[unknown] This is too little or too much. Enter another value.
}
address-meant = Did you mean { $meant }?
address-incomplete = This address looks incomplete. Check it.
address-correct = Yes, correct it
address-keep = Keep { $typed }
invalid-password-too_common = This password is too easy to guess. Try three unrelated words.
invalid-password-out_of_range = Use 8 to 128 characters.

## Home and search

row-popular = On sale now
row-weekend = This weekend
row-soon = On sale soon
row-upcoming = All events
see-all = See all
more-dates = { $count ->
    [one] and 1 more date
   *[other] and { $count } more dates
}
count-dates = { $count ->
    [one] 1 date
   *[other] { $count } dates
}
date-note = This date: { $note }
date-sold-out = This date is sold out
show-more = Show more
get-tickets = Get tickets
choose-tickets = Choose tickets
price-from = from { $price }
price-up-to = up to { $price }
today-at = Today, { $time }
rescheduled = rescheduled
filters = Filters
when-tonight = Tonight
when-weekend = This weekend
when-dates = Pick dates
dates-from = From
dates-to = Until
all-cities = All cities
category-concert = Concerts
category-theatre = Theatre
category-classical = Classical
category-sport = Sport
category-conference = Conferences
category-club = Clubs
quoted = “{ $text }”
events-shown = { $count ->
    [one] 1 event
   *[other] { $count } events
}
partial-match = No event matches all your words. These match some of them.
nothing-for = Nothing for “{ $text }”.
nothing-found = Nothing on.
check-spelling = Check the spelling, or try an artist, team, venue or city.
remove-filters = Remove the filters
nothing-on-sale = No tickets on sale right now.
come-back = New events appear here as soon as they are announced.
add-to-calendar = Add to calendar

error-wrong_state-accompanies = Another ticket of your order is only valid together with this one. Return that one first.
error-wrong_state-disputed = The payment is disputed. You cannot return or transfer this ticket until your bank decides.
error-wrong_state-used = This ticket has already been scanned at the entrance.
error-wrong_state-void = This ticket was refunded or cancelled.
error-wrong_state-transferred = This ticket now belongs to someone else.
error-wrong_state-offered = You have offered this ticket to someone. Withdraw the offer first.
error-wrong_state-event_cancelled = This event is cancelled.

error-wrong_state-exchanges_closed = These tickets can no longer be exchanged. They stay valid.
error-wrong_state-exchange_pending = Your last exchange is not complete yet. Try again in a moment.
sale-presale = Presale with a code
exchange-until = You can change seats or exchange tickets until { $date }.
exchange-open = You can change seats or exchange tickets.
exchange-standing-until = You can exchange tickets until { $date }.
exchange-standing-open = You can exchange tickets.
exchange-deduction = Another date or price category has a deduction of { $amount } per ticket.
error-wrong_state-too_many_exchanges = These tickets cannot be exchanged online again. Ask the box office.
error-wrong_state-too_many_seat_changes = The seats of this order cannot be changed online again. Ask the box office.
error-wrong_state-worth_changed = Part of your old order was just refunded, so the amounts have changed. Please choose your tickets again.
error-wrong_state-bundle_not_ready = These tickets are not on sale yet. Please try again in a moment.
error-wrong_state-bundle_ticket = That is not possible with a ticket for several dates. Ask the box office.
error-wrong_state-tickets_pending = The tickets for some dates are not ready yet. Try again in a moment.
error-wrong_state-from_bundle = This ticket was bought together with other dates, so that is not possible. Ask the box office.
error-wrong_state-seats_lent = These seats are set aside for tickets that cover several dates.
error-wrong_state-payment_too_old = The payment is too old for a refund or an exchange online. Ask the box office.
error-wrong_state-imported = Bought in our earlier ticket shop, so you cannot return or exchange it here. Ask the organiser to refund it, and buy a new ticket if you want another.
exchange-refused = These tickets cannot be exchanged online. Ask the box office.
exchange-refused-from_bundle = This ticket was bought together with other dates, so you cannot exchange or return it.
exchange-refused-accompanies = A ticket that needs another, such as a companion’s, must be exchanged with it.
exchange-refused-void = A ticket has already been exchanged, refunded or cancelled.
exchange-refused-in_person = Tickets from the box office can only be exchanged there.
exchange-refused-not_buyer = Another account bought these tickets. To exchange them, ask the box office.
exchange-refused-disputed = The payment is disputed. You cannot exchange these tickets until your bank decides.
exchange-stop = Cancel the exchange

## Promo codes

code = Promo code
code-add = Add a code
code-use = Use this code
code-remove = Remove the code
code-checking = Checking the code …
code-waiting = Too many attempts came from your network. Keep this page open: it waits and tries again by itself. This can take some minutes. { error-wait-network }
code-stop = Stop waiting
code-applied = Code { $code } is applied.
code-percent = Prices include its { $percent }% discount.
code-amount = It takes { $amount } off the total.
code-allocation = You choose from the tickets set aside for it.
code-none-free = All tickets set aside for it are taken right now.
code-from = Your link works from { $date }.
code-held = You are holding tickets with this code. Pay for them, or release them.
error-promo_refused-link_required = This code works only with your personal link. Open the link, or paste it here.
error-promo_refused-link_invalid = This link is incomplete. Copy all of it, and paste it here.
error-promo_refused = This code is unknown, or not valid at the moment. Check it, or remove it.
error-promo_refused-expired = This code has expired. Remove it, or try another.
error-promo_refused-used_up = This code is used up. Remove it, or try another.
error-promo_refused-already_used = You have already used this code. Remove it, or try another.
presale-needs-code = Only a presale code works before the sale opens.
