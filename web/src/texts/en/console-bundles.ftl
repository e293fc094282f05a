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
c-bundle-prices-text = For all dates together. The suggestion is { $percent }% below single tickets.
c-bundle-prices-later = Prices appear when you have chosen seats or places.
c-bundle-single = As single tickets: { $amount }
c-bundle-sale-text = If subscribers keep last season’s seats, open the sale later, and reserve those at the box office first.
c-bundle-until = Unsold seats return
c-bundle-until-text = The bundle then stops selling for good. If empty, at the first start: { $date }.
c-bundle-final = The dates and the seats cannot change afterwards.
c-bundle-invalid-dates = Choose 2 to { $most } dates.
c-bundle-invalid-places = Choose seats, or enter a number of standing places.

## Settings

c-bundle-draft = This is a bundle of { $count } dates, with their venue and plan. It borrows its seats when you publish it.
c-bundle-sale-ends = Ends when unsold seats return.
c-bundle-ends-text = If empty, when unsold seats return.
c-bundle-keeps = A paused or closed bundle keeps its seats. To free them sooner, change “Unsold seats return” below, under “Sale”.
c-bundle-stopped = The bundle has stopped selling for good, also at the box office.
c-bundle-call-off = This cancels the whole bundle, and none of its dates. To postpone or cancel a date, open that date.

## Loans

c-loans-of-bundle = Seats on each date
c-loans-of-date = Lent to bundles
c-loans-of-date-text = Unsold seats count as blocked here until the bundle’s sale ends. Its tickets count as sold, and their money is in the bundle.
c-bundle-phase-borrowing = The dates are setting the seats aside. Nobody can buy until all have done so.
c-bundle-phase-selling = Unsold seats return to the dates on { $date }.
c-bundle-phase-stopped = The sale has ended. Unsold seats return when the last buyers have paid or left.
c-bundle-phase-returning = The sale has ended. Unsold seats are returning to the dates.
c-bundle-phase-returned = The sale has ended. The dates have their unsold seats back.
c-bundle-undated = All dates are postponed. Unsold seats return when the first new date starts.
c-bundle-short = The bundle got { $capacity } of the { $requested } seats that you chose. The others were not free on every date.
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
