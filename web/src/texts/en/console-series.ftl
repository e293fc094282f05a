## Dates

c-all-dates = All dates
c-more-dates = { $count ->
    [one] 1 more date
   *[other] { $count } more dates
}
c-performance = Performance
c-add-week = Repeat the last week
c-as-series = They belong to the same series
c-as-series-text = The shop shows a series once, with all its dates. Switch this off to start another production from a copy.
c-publish-original = This draft is published with them.
c-date-exists = This date exists, and is not added again.
c-date-twice = This date is in the list twice. Change or remove it.
c-name-dates = Give each date its own name
c-name-dates-text = For example, with the opponent of a match.
c-duplicate-failed = The marked dates failed, and any others were added. You can send the list again: no date is added twice.
c-publish-drafts = Publish { $count ->
    [one] 1 other draft
   *[other] { $count } other drafts
}
c-dates-failed = This failed for these dates. It is safe to try again.

## Changing later dates

c-later-dates = Later dates
c-later-offer = Apply to later dates
c-later-text = This date is saved. Apply the same change to the dates from { $date }? Each keeps its start, its seating plan and whatever you set differently for it. Cancelled dates are left out.
c-later-mailed = Ticket holders and waiting lists get an e-mail about this change. Reservations and orders without an address get none. These dates have sold { $tickets ->
    [one] 1 ticket
   *[other] { $tickets } tickets
}.
c-later-pause = Where a price rises, the sale may pause for a moment. Sold tickets keep their price.
c-later-paused = Its sale may still be paused. Try again to resume it.
c-later-reason = New price for the series
c-later-apply = Change { $count ->
    [one] 1 later date
   *[other] { $count } later dates
}
c-later-decline = Only this date
c-later-done = Dates changed: { $done } of { $count }.
c-later-own = These dates had their own value for something that you changed, and kept it:
c-later-replace = Change these too
c-later-close = Done

## Orders

c-ordered = Ordered
c-other-dates = Other dates
c-no-match-here = No order for this date matches.
c-searching = Searching…
c-more-matches = More orders match than are shown. Type more of the name or address.
c-search-failed = These dates could not be searched.

## Takings

c-nav-takings = Takings
c-all-events = All events
c-series-from = { $name }, all dates from { $date }
c-month = Month
c-export-month = Month as a spreadsheet
c-journal = Journal
c-export-journal = Journal as a spreadsheet
c-tickets = Tickets sold
c-charged_back = Lost disputes
c-payment-all = All payments
c-takings-text = Sales and refunds count on the day on which they were made, not on that of the performance. Tickets that were taken back are subtracted. Online is what went through your payment provider, before its charges, less your payouts by hand. The journal lists those apart.
c-takings-bundles = A bundle with a date in this series counts in full, even if it also has dates of other series.
c-takings-loading = Adding up…
c-no-takings = Nothing was sold or refunded in this month.

## Times

c-overlap-title = The room is taken
c-overlap = This overlaps “{ $name }” on { $date }.
c-overlap-text = Both events would sell the same places. An event without an end counts as three hours long.
c-go-back = Go back
c-overlap-yes = Sell both anyway
c-entries-title = People have already entered
c-entries = Tickets for this date have already been scanned.
c-entries-text = Check that this is the right date. If used tickets are to admit again, all entries are taken back, and moving the start back does not restore them.
c-entries-keep = Used tickets stay used
c-entries-undo = Used tickets admit again
c-import-overlaps = Also publish events that may overlap or replace another
c-choose-series = Choose series
c-choose-series-text = The shop shows a series as one production. Its dates share gates, and buyers can exchange tickets between them.
c-no-series = No series
c-import-new = New: { $count }
c-import-gone = Imported earlier, but not in this file: { $count }
c-import-gone-text = Was their day corrected, or are they off? They stay as they are unless you change them here.
c-import-move = Move it to a new date
c-end-missing = { $venue } has two dates on one day
c-end-missing-text = When does the first one end? Without an end, its doors and its box office stay open during the second. Ticket holders get an e-mail with the end.
c-end-of = End of the date at { $time }
c-end-alike = Use this length for { $count ->
    [one] 1 more such date
   *[other] { $count } more such dates
} of the series
c-end-save = Save the end
c-shifted = The rules of the time zone have changed. You entered { $planned }, but the start now shows as { $shown }.
c-shifted-restore = Start at { $time }, and send e-mails
c-shifted-keep = Keep { $time }, without e-mails
