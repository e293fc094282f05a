## A new bundle

c-bundle = Bundle
c-bundle-create = Create a bundle
c-bundle-new = New bundle
c-bundle-back = Back to the event
c-bundle-too-few = A bundle needs at least two coming dates with the same seating plan. Add and publish them first.
c-bundle-plan = Seating plan
c-bundle-plan-text = All dates of a bundle have the same plan and currency.
c-bundle-plan-option = { $venue }: { $count } dates
c-bundle-text = A season ticket or a festival pass. It starts with the picture, description and questions of its first date.
c-bundle-name-text = Fans see it, such as “Season ticket” or “Weekend pass”.
c-bundle-dates = Dates
c-bundle-dates-text = Buyers pay once, and get a ticket for each date.
c-bundle-all-dates = Select all dates
c-bundle-other-draft = Publish this draft first.
c-bundle-other-plan = It has another seating plan.
c-bundle-other-currency = It has another currency.
c-bundle-places-text = The dates lend these to the bundle, and sell the rest as single tickets. The bundle gets only what is free on every date.
c-bundle-free = Free on the first date: { $count }
c-bundle-prices-text = For all dates together. The suggestion is { $percent }% below the regular price of single tickets.
c-bundle-prices-later = Prices appear when you have chosen seats or places.
c-bundle-single = As single tickets: { $amount }
c-fold-weights = Shares of the dates
c-bundle-weights-usual = By the dates’ prices.
c-bundle-weights-own = By your weights.
c-bundle-weights-text = A buyer gets a date’s share back if you cancel or refund that date. To set other shares, enter a whole number for every date, such as 1, 2 and 1.
c-bundle-share = { NUMBER($percent, maximumFractionDigits: 1) }% of the price
c-bundle-tax-text = The dates have different rates: { $rates }. A bundle has one rate for its whole price.
c-bundle-sale-text = If subscribers keep last season’s seats, open the sale at a later time. Until then, they can renew with a link.
c-bundle-until = Unsold seats return
c-bundle-until-text = The bundle then stops selling for good. Leave its first date time to sell them: it starts on { $date }.
c-bundle-final = Afterwards, the dates and their shares are fixed, and you cannot add seats.
c-bundle-invalid-dates = Choose 2 to { $most } dates.
c-bundle-invalid-places = Choose seats, or enter a number of standing places.

## Settings

c-bundle-draft = This is a bundle of { $count } dates, with their venue and plan. It borrows its seats when you publish it.
c-bundle-sale-ends = Ends when unsold seats return.
c-bundle-ends-text = If empty, when unsold seats return.
c-bundle-keeps = A paused or closed bundle keeps its seats. To free them sooner, choose “Give places back” under “Overview”.
c-bundle-stopped = The bundle has stopped selling for good, also at the box office.
c-bundle-sell-dates = Sell single tickets at the box office of each date.
c-bundle-call-off = This cancels the whole bundle, and none of its dates. To postpone or cancel a date, open that date.
c-bundle-stops = “{ $name }” stops selling on { $date }.
c-bundle-move-until = Move this time
c-resize-bundle-text = In total, including those that are sold. The places that you remove go back to all dates, for good.

## Loans

c-loans-of-bundle = Seats on each date
c-loans-of-date = Lent to bundles
c-loans-of-date-text = A bundle’s tickets count as sold here, and their money is in the bundle.
c-bundle-phase-borrowing = The dates are setting the seats aside. Nobody can buy until all have done so.
c-bundle-phase-selling = Unsold seats return to the dates on { $date }.
c-bundle-phase-stopped = The sale has ended. Unsold seats return when the last buyers have paid or left.
c-bundle-phase-returning = The sale has ended. Unsold seats are returning to the dates.
c-bundle-phase-returned = The sale has ended. The dates have their unsold seats back.
c-bundle-short = The bundle has { $capacity } of the { $requested } seats that you chose. The others were not free on every date, or were given back.
c-loan-lent = Lent
c-loan-issued = Tickets
c-loan-unsold = Unsold
c-loan-open = Set aside
c-loan-short = Had only { $count } free
c-loan-waiting = No response yet
c-loan-pending = Orders on their way: { $count }
c-loan-returned = Returned
c-loan-cancelled = Cancelled: buyers get its share back
c-error-wrong_state-bundle_not_ready = The bundle is still borrowing its seats. Its overview shows which date it waits for.

## Giving places back

c-lent-until = { $count ->
    [one] 1 free place is
   *[other] { $count } free places are
} lent to “{ $name }” until { $date }.
c-lent-returning = { $count ->
    [one] 1 free place returns
   *[other] { $count } free places return
} from “{ $name }” when its last buyers have paid or left.
c-give-back = Give places back
c-give-back-ask = To sell them here, ask a coordinator to give them back.
c-give-back-text = Choose free places of “{ $name }”. They go on sale as single tickets on all its dates.
c-give-back-all = Select all free places
c-give-back-free = Free in the bundle: { $count }
c-give-back-final = This is for good: the bundle can never sell these places again.
c-give-back-count = { $count ->
    [0] Give back
    [one] Give 1 place back
   *[other] Give { $count } places back
}
c-give-back-choose = Choose at least one place.
c-give-back-most = Enter at most { $count }.
c-give-back-none = The bundle has no free places. Release those that are reserved, blocked or set aside in it first.

## Terms that differ

c-differences-of-bundle = The bundle’s terms differ from those of these dates:
c-differences-of-date = This date’s terms differ from those of these bundles:
c-differs-tax_ppm = tax rate
c-differs-min_age = minimum age
c-differs-questions = required questions
c-differs-transfer = ban on transfers
c-differs-per_user_limit = limit per buyer
c-differs-queue = queue

## Refunds of dates

c-return-dates = { $count ->
    [0] Refund dates
    [one] Refund dates of 1 ticket
   *[other] Refund dates of { $count } tickets
}
c-return-date = { $count ->
    [0] Refund this date
    [one] Refund this date for 1 ticket
   *[other] Refund this date for { $count } tickets
}
c-return-dates-text = { $count ->
    [one] The ticket no longer admits
   *[other] The { $count } tickets no longer admit
} on the dates that you tick. This cannot be undone.
c-return-date-text = { $count ->
    [one] The ticket no longer admits
   *[other] The { $count } tickets no longer admit
} on this date. The other dates stay valid. This cannot be undone.
c-return-played = Has taken place
c-return-done = Already refunded
c-return-choose = Tick at least one date that is not refunded yet.
c-return-worth = Worth { $amount }. You can refund less, or 0.
c-return-most = Enter at most { $amount }.
c-return-online = The buyer gets { $amount } back the way they paid.
c-return-by-hand = This was sold at the box office, so you must hand back { $amount } yourself.
c-return-for-nothing = Take back without a refund
c-returned-for-nothing = Taken back without a refund
c-in-bundle-order = Refunds in the bundle’s order
c-owed-in-bundle = The buyer is still owed { $amount }. Open the bundle’s order to pay it.
c-refund-at-box-office = Refund at the box office
c-bundle-debts = Your staff owe { $amount } for this date’s share of “{ $name }”, in { $count ->
    [one] 1 order
   *[other] { $count } orders
}. Open an order to record its payout.
c-sell-cancelled = { $count ->
    [one] One date is cancelled: { $dates }. You hand back its share
   *[other] { $count } dates are cancelled: { $dates }. You hand back their shares
} right after the sale.
c-payout = Hand back { $amount } now, for what is cancelled.
c-payout-done = { $amount } handed back.
c-reason-date-cancelled = Date cancelled
c-reason-bundle-cancelled = Bundle cancelled
c-returned-tickets = Refunded: { $count } of { $all }
c-error-wrong_state-nothing_to_return = These dates are already refunded. Check the order.

## Moving a subscriber

c-move-seats = Change seats
c-move-subscriber = A ticket from a bundle moves only for this date, and only within its price level.
c-old-seats-block = { $count ->
    [one] Block the old seat
   *[other] Block the old seats
}
c-old-seats-block-text = { $count ->
    [one] Otherwise it goes on sale as soon as the bundle no longer needs it.
   *[other] Otherwise they go on sale as soon as the bundle no longer needs them.
}
c-error-wrong_state-from_bundle = While the bundle is on sale, its tickets can only move from seat to seat.
