## The next step

choose-seats = Choose seats
join-queue = Join the queue
about-queue = Many people want these tickets, so everyone takes turns.
opens-in = On sale in { $time }
opens-in-days = On sale in { $days } days
opens-at = Sales open on { $date }.
next-published = The organiser has not set a date for the sale. Check again later.
next-paused = Stay on this page. It updates when sales continue.
next-closed = Tickets that you already have stay valid.
next-single-dates = Single dates may still have tickets.
next-over = Find out what is on next.
next-cancelled = If you paid online, you get your money back automatically. If you paid at the box office, you get it back there.
moved-from = Rescheduled from { $date }. Tickets stay valid.
moved-open = Postponed from { $date }. Tickets stay valid, and we e-mail the new date to everyone who has one.
types-offered = Reduced prices: { $types }. Choose them when you pay.
type-off = { $percent }% off
no-such-event = We can’t find this event.
manage-event = Manage this event

## Facts

choose-date = Choose a date
dates-earlier = Earlier dates
dates-later = Later dates
date-available = Tickets available
bundle-offers = This date is also part of
bundle-included = Included dates
sale-until = Until { $date }
good-to-know = Good to know
fact-performers = With
fact-doors = Doors
fact-dates = When
fact-sale = On sale
fact-starts = Starts
fact-ends = Ends
fact-reentry = Re-entry
fact-venue = Venue
fact-age = Age
fact-limit = Limit
fact-refunds = Refunds
fact-transfer = Transfer
fact-organiser = Organiser
about-time = about { $time }
min-age = { $age } and over
per-person = { $count ->
    [one] 1 ticket per person
   *[other] { $count } tickets per person
}
transfer-free = Transfer to friends is free.
transfer-until = Transfer to friends is free until { $date }.
transfer-dates = You can give one date or all of them to a friend, where the dates allow it.
transfer-never = Tickets cannot be transferred.

## Dynamic prices

price-range = Can rise and fall between { $floor } and { $ceiling }
price-range-tiers = Changes in steps between { $floor } and { $ceiling }
price-moves = This price follows demand
price-moves-tiers = This price changes in steps
price-promise = It can rise and fall between { $floor } and { $ceiling }, and is the same for everyone. Once you hold tickets, your price is fixed.
price-promise-tiers = It stays between { $floor } and { $ceiling }, and is the same for everyone. Once you hold tickets, your price is fixed.
price-ceiling = Never above { $price }
price-floor = Never below { $price }
price-now = Now
price-since = { $count ->
    [one] It was { $first }, and changed on { $date }.
   *[other] It was { $first }, and has changed { $count } times since { $date }.
}
price-unmoved = It has not changed yet.
price-corrected = { $level }: the organiser corrected the price from { $from } to { $to } on { $date }.
price-reason = Reason: { $reason }
tier-number = Tier { $number }
tier-places = Ends after { $count } { $count ->
    [one] ticket
   *[other] tickets
}
tier-until = Until { $date }
tier-places-until = { tier-places }, or on { $date } at the latest
tier-no-date = a date to be announced
tier-last = Until sales end
tier-current = Current price
tier-current-left = Current price, { $count } left
tier-past = Ended

fact-exchange = Exchange
presale-from = With a presale code, you can buy from { $date }.
presale-now = The presale is open. With a code, you can buy now.
presale-buy = Buy in the presale
exchanging = { $count ->
        [one] You are exchanging your ticket of { $date }. Choose the new one.
       *[other] You are exchanging your { $count } tickets of { $date }. Choose the new ones.
    }
