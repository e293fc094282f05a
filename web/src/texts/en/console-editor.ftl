# Ids start with "c-", which keeps them apart from those of the shop.

## The event and its venue

c-event-name = Name of the event
c-start = Start
c-end = End
c-zone-text = At the venue’s time ({ $zone }).
c-where = Where it takes place
c-new-venue = A new venue
c-venue-name = Name of the venue
c-currency = Currency
c-publish = Publish
c-publish-and-sell = Publish and start selling
c-draft-empty = Saves itself as you type.
c-draft-kept = Kept on this device until it is complete.
c-draft-saving = Saving …
c-draft-saved = Draft saved. Buyers cannot see it yet.
c-delete-draft = Delete draft
c-delete-draft-text = “{ $name }” is deleted for good. Its venue stays.
c-buyers-view = What buyers see
c-your-event = Your event
c-duplicate = Add dates
c-duplicate-text = Each date becomes an event with the current prices, terms, capacity and blocked seats. Codes and the queue are not copied. Of what is set aside, seats become blocked, and standing places go on sale.
c-duplicate-unsaved = Your last changes are not saved, so the copies would lack them. Complete the form first.
c-add-date = Add a date
c-remove-date = Remove
c-publish-copies = Publish them at once
c-create-copies = Create { $count ->
    [one] 1 date
   *[other] { $count } dates
}

## The plan

c-plan = Seating
c-plan-kept = Saved plan
c-plan-venue = The venue’s plan
c-plan-standing = Standing
c-plan-rows = Rows
c-plan-file = File
c-capacity = Number of places
c-capacity-text = You can change this later, also during the sale.
c-use-plan = Use this plan
c-plan-places = { $places } places
c-level-places = { $places ->
    [one] 1 place
   *[other] { $places } places
}
c-drop-plan = Drop a plan from pretix, seats.io or boxoffice here.
c-plan-not-json = This file is not a seating plan. Export the plan as JSON from pretix or seats.io, or choose Rows and type it.
c-plan-refused = This file cannot be used as it is. Correct the following, and upload it again.
c-renumber = Renumber these seats for me
c-stalls = Stalls
c-standard = Standard
c-edit-plan = Edit a copy of this plan
c-edit-plan-text = Published events keep their plan. A changed plan has no blocked seats.
c-plan-not-editable = This plan was not made with the table, so it cannot be edited here. Use it as it is, upload a changed file, or choose Rows and type it.
c-rows-text = A line describes rows from the stage backwards, such as 1-10 or A-H, J-K, or a standing area. For another price in a section or row, add a line with the same section and another price level.
c-numbering-text = “Odd left” counts from the centre: 5, 3, 1, 2, 4, 6. An aisle is to the right of the seat that you name.
c-side-text = “Left” and “Right” are beside the stalls, looking at the stage. Two halves share the centre.
c-side-centre = Centre
c-side-left = Left
c-side-right = Right
c-side-left-half = Left half
c-side-right-half = Right half
c-numbering-all = Seats 1, 2, 3
c-numbering-odd-left = Odd left
c-numbering-odd-right = Odd right
c-numbering-odd = Odd only
c-numbering-even = Even only
c-numbering-standing = Standing area
c-column-side = Side
c-column-numbering = Places
c-column-places = Number of places
c-column-section = Section
c-column-row = Row
c-column-first = First seat
c-column-last = Last seat
c-column-gaps = Aisle after
c-column-level = Price level
c-cell = { $column }, line { $line }
c-add-line = Add a line
c-insert-line = Insert a line below line { $line }
c-remove-line = Remove line { $line }
c-drawing-text = { $places } places. Click a seat once for a wheelchair space (square), and twice for a companion seat (outline).
c-invalid-plan = Upload a plan, or choose another kind of seating.
c-invalid-numbers = For aisles, enter seat numbers of this line, such as 4, 12, or nothing.
c-invalid-odd = Enter an odd seat number.
c-invalid-even = Enter an even seat number.
c-invalid-outwards = These seats count from the centre. Enter the lowest number first.
c-invalid-standing = Enter 1 to { $most } places, in digits only.
c-invalid-same-area = Another line has this name. Give each standing area a name of its own.
c-invalid-two-sides = This section is already on another side. Choose that side, or another name.
c-invalid-long-row = Use at most { $most } seats.
c-invalid-rows = Use ranges such as 1-10, A-K or AA-DD, or names with commas between them.
c-invalid-many-rows = Use at most { $most } rows per line.
c-invalid-same-seat = Row { $row } has these seats already. Change the row or the seats.

## Picture and description

c-fold-about = Picture and text
c-about-text = Without a picture, we draw a poster.
c-about-picture = With your picture.
c-drop-picture = Drop a picture here.
c-remove-picture = Remove the picture
c-category = Category
c-colours = Colours
c-palette-vermilion = Vermilion
c-palette-petrol = Petrol
c-palette-indigo = Indigo
c-palette-forest = Forest
c-palette-black = Black
c-palette-wine = Wine
c-palette-cobalt = Cobalt
c-palette-rose = Rose
c-description = Description
c-performers = Performers
c-performers-text = One per line.
c-age = Minimum age
c-organiser = Organiser
c-organiser-email = E-mail for buyers’ questions

## Ticket types and tax

c-fold-types = Ticket types
c-no-types = Everyone pays the full price.
c-types-text = A type reduces the price. Every buyer can choose it, so have the gate ask for proof. If you take cash, use fixed amounts: a share can give a price such as 16.08.
c-no-reduction = Not possible: above the full price
c-share-of-price = { $percent }% of the price
c-child = Child
c-companion = Companion of a disabled visitor
c-companion-note = Ask for proof of disability
c-add-child = Add Child, 50%
c-add-companion = Add a disabled visitor’s companion, free
c-add-other = Add another type
c-type-unit = Pays
c-unit-percent = A share of the price
c-unit-amount = A fixed amount
c-type-value = How much
c-type-most = Most per order
c-type-note = Note for the gate
c-type-note-example = Such as “Check student card”
c-type-accompanied = Only together with another ticket
c-type-accompanied-text = The reduction cannot be more than the full price of that ticket. A free type is limited to one per order, unless you enter more.
c-type-tied = Only for companion seats
c-type-tied-text = Online, it can be chosen only for a seat that the plan marks as a companion seat. The box office can give it for any.
c-type-active = Buyers can choose it
c-fold-questions = Names and questions
c-names-on = Put a name on each ticket
c-names-hint = Buyers enter the names at the checkout. Stewards see them, and can search for them.
c-names-on-text = Each ticket has a name.
c-names-off-text = No names on tickets.
c-questions-count = { $count ->
    [0] No questions.
    [one] 1 question.
   *[other] { $count } questions.
  }
c-questions-text = Up to { $most } questions, including the name. You can correct the wording of a published question. A new meaning needs a new question.
c-question-reworded = Earlier answers stay with this question. To ask something else, switch it off and add a new one.
c-question-up = Move up
c-question-down = Move down
c-add-question = Add a question
c-question = Question
c-question-kind = Answer
c-question-kind-text = Short text
c-question-kind-choice = One of a list
c-question-kind-checkbox = Tick box
c-question-per = Ask
c-question-per-order = Per order
c-question-per-ticket = Per ticket
c-question-choices = Choices, one per line
c-question-required = Required
c-question-active = Ask it at the checkout
c-invalid-choices = Enter 2 to 20 different choices.
c-fold-tax = Tax
c-no-tax = No tax is shown.
c-tax-included = Prices include { NUMBER($percent, maximumFractionDigits: 4) }% tax.
c-tax-rate = Tax rate
c-tax-text = Your prices include it. Receipts and reports show it. Earlier orders keep their rate.
c-fold-fee = Booking fee
c-no-fee = Prices include no fee.
c-fee-included = Each ticket includes a fee of { $fee }.
c-fee-text = The fee is a part of your prices, so buyers pay nothing on top. Reports show it apart from the artist’s share. Earlier orders keep their fee.
c-fee-fixed = Amount per ticket
c-fee-percent = Share of the price
c-fee-tax = Tax rate of the fee
c-fee-tax-text = If empty, that of the tickets.
c-fee-split = { $rest } + { $fee } fee

## Sale, refunds and entry

c-fold-sale = Sale
c-opening = The sale opens
c-opening-now = When I publish
c-opening-at = At a set time
c-opening-hand = When I open it
c-opening-now-text = Opens when you publish.
c-opening-at-text = Opens { $date }.
c-opening-hand-text = You open it yourself.
c-sale-ends = Ends at the start.
c-sale-ends-at = Ends { $date }.
c-sale-limit = { $limit ->
    [0] No limit
    [one] 1 ticket
   *[other] Up to { $limit } tickets
} per buyer.
c-opens = Opens at
c-ends = The online sale ends
c-ends-text = If empty, at the start of the event.
c-limit = Tickets per buyer
c-limit-text = This limits one account or guest session. Anybody can open another, even with the same mailbox. One card pays for at most twice the limit. Only with a queue does it also count per person.
c-empty-unlimited = An empty field means no limit.
c-minutes = Minutes to pay
c-offer-minutes = Minutes to pay for an offer from the waiting list
c-automatic = Automatic
c-offer-text = This applies once more than half of the tickets are sold. Until then, an offer lasts as long as any hold. If empty: a twelfth of what is left of the sale, from 30 minutes to 24 hours. A day has 1,440 minutes.
c-invalid-offer = Enter 2 to 10080 minutes (7 days), or leave it empty.
c-orphans = Buyers must not leave single seats between others
c-fold-refunds = Refunds
c-who = Who can refund
c-who-hint = After the first sale, you can only make these terms better for buyers.
c-who-staff = Only staff
c-who-buyer = Buyers themselves
c-who-nobody = No refunds
c-who-staff-text = Buyers ask you for a refund.
c-who-buyer-text = Buyers can return their tickets themselves, until the doors open at the latest.
c-who-nobody-text = Buyers read that there are no refunds. Staff can still make them.
c-refund-hours = Deadline, in hours before the start
c-refund-hours-text = If empty, and at the latest, when the doors open.
c-keep-share = Deduction from the price
c-keep-fixed = Further deduction per ticket
c-fold-entry = Entry
c-doors-text = Doors open { $minutes } minutes before the start.
c-doors-before = Doors open, minutes before the start
c-doors-after = Doors close, minutes after the start
c-doors-after-text = If empty, at the end. Without an end, after 12 hours.
c-reentry = Coming back in
c-reentry-none = A ticket admits once
c-reentry-out_then_in = People can leave and come back
c-reentry-daily = A ticket admits on every day, as at a festival
c-reentry-times = A ticket admits several times
c-times = How many times
c-transfer = Buyers can pass tickets on to friends

## Dynamic prices

c-fold-pricing = Dynamic prices
c-prices-fixed = Prices stay as they are.
c-prices-move = Prices change during the sale. Buyers see their range.
c-policy-fixed = Fixed
c-policy-tiers = In tiers
c-policy-scarcity = By scarcity
c-policy-demand = Old rule
c-policy-tiers-text = A tier ends when its tickets are sold or at its time, whichever comes first. Enter one or both. The times move with the event’s start.
c-policy-scarcity-text = The price rises when tickets get scarce early, and returns to your price when sales slow down.
c-tiers = Tiers
c-tier-early = Early bird
c-tier-regular = Regular
c-tier-door = At the door
c-tier-number = Tier { $number }
c-tier-current = In tiers: { $name }{ $left ->
    [0] {""}
   *[other] , { $left } left
}
c-tier-places = Tickets at this price
c-tier-until = Until
c-tier-applies = Applies to
c-tier-by-count = { $places ->
    [one] 1 ticket
   *[other] { $places } tickets
  }
c-tier-by-time = Sales until { $date }
c-tier-by-both = { $places ->
    [one] 1 ticket
   *[other] { $places } tickets
  }, until { $date }
c-tier-rest = All remaining tickets
c-add-tier = Add a tier
c-add-door-price = Add a door price
c-floor = Lowest price
c-ceiling = Highest price
c-may-fall = Go below my price if sales are slow
c-rush-needs-queue = If you expect a rush, set up a queue before the sale opens. Without one, only paid tickets raise the price, so all may be on hold before it rises.
c-invalid-tier-end = Enter at least 1 ticket, or leave this empty and enter a time.
c-invalid-tier-order = Enter a time after those of the earlier tiers.
c-invalid-floor = Enter more than 0, and at most your price.
c-invalid-ceiling = Enter at least your price.
c-invalid-free = A price of 0 cannot rise. Enter a higher price, or use tiers.
c-chart-later = A chart appears here when the draft is complete.
c-price-chart = The price during a popular, an expected and a slow sale
c-sells-popular = Popular
c-sells-popular-text = sold out in a third of the time
c-sells-expected = Expected
c-sells-expected-text = sold out at the end
c-sells-slow = Slow
c-sells-slow-text = half is sold
c-preview-text = Each example starts with nothing sold, and assumes that everybody pays the full price.

c-fold-exchange = Exchange
c-exchange-off-text = Only at the box office.
c-exchange-on-text = Buyers can exchange online.
c-exchange-on = Buyers can exchange for other places or dates
c-exchange-hint = Other seats of the same date and price level are free of charge. Otherwise, buyers pay again and get a refund, so your payment provider charges you twice. After the first sale, these terms can only improve.
c-exchange-hours = If empty, and at the latest, an hour before the doors open.
c-exchange-deduction = Deduction per ticket
c-invalid-near_doors = The deadline must be at least an hour before the doors open.
c-invalid-before_opening = The deadline must be after the sale opens.
c-invalid-no_presale = A presale must begin before the sale opens, and the sale must open at a set time.
c-deadline-timed = The deadline is a set time, which moves with the start. A number here replaces it.
c-warnings = Warnings
c-warnings-dismiss = Dismiss
c-warning-no_presale = A presale code no longer lets anybody buy early. Change it under Codes, or open the sale at a later, set time.
c-warning-refunds_under_scarcity = Whenever the price falls, buyers can refund their tickets and buy them again for less. To prevent that, let only staff refund. A deduction from each refund makes it less attractive.
c-warning-no_time_for_sale = Nobody can buy online, because the end of the sale has passed.
c-warning-no_time_for_tier = A price tier has ended, or ends before the sale opens. Check its time.
c-warning-no_time_for_transfers = Buyers have no time for transfers. The deadline has passed, or passes before the sale opens.
c-warning-no_time_for_refunds = Buyers have no time for refunds. The deadline has passed, or passes before the sale opens.
c-warning-no_time_for_exchanges = Buyers have no time for exchanges. The deadline has passed, or passes before the sale opens.
c-warning-no_time_for_single_tickets = The first date has less than a day to sell the seats that return. Set “Unsold seats return” to an earlier time, under Settings.
c-warning-bundle_ends_early = The end of a bundle’s sale does not move with this date.
c-warning-differs_from_date = A bundle’s terms differ from those of a date.
c-warning-renewals_cut_short = Open reservations now end sooner than their buyers were told. Subscribers get an e-mail. Tell callers yourself.
c-warning-reservations_cut_short = The doors now close before the deadline that some callers were told. Their reservations end then. Tell them yourself.
c-warning-renewals_open = Renewals are still open, and pay the price of the day. With this policy, each renewal can raise the price of the next.
