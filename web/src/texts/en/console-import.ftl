### A house moves in: sold tickets and subscribers from another ticket system.

## A list and its columns

c-list-reading = Checking the file …
c-list-unreadable = The file cannot be opened. Choose it again.
c-list-lacks = Under “Assign columns”, choose the column for: { $fields }.
c-list-assign = Assign columns
c-list-column = Column { $number }
c-list-no-column = No column
c-list-by-heading = By its heading
c-list-order = order { $order }
c-list-first = The list shows only { $count } of them.
c-list-field-order = Order number
c-list-field-position = Position in the order
c-list-field-status = Status
c-list-field-price = Price paid
c-list-field-currency = Currency
c-list-field-quantity = Quantity
c-list-field-code = Ticket code
c-list-field-old_code_hash = Hash of an older code
c-list-field-email = E-mail address
c-list-field-buyer = Buyer’s name
c-list-field-name = Name
c-list-field-first_name = First name
c-list-field-holder = Present holder
c-list-field-language = Language
c-list-field-product = Product
c-list-field-variation = Variation
c-list-field-ticket_type = Ticket type
c-list-field-section = Section or area
c-list-field-row = Row
c-list-field-seat = Seat
c-list-field-add_on = Add-on to position
c-list-field-blocked = Blocked

## Sold tickets

c-takeover-import = Import sold tickets
c-takeover-import-text = Choose an .xlsx or a CSV file from your old ticket system, with its sold tickets. You see what would happen before anything is imported. Nobody gets an e-mail, and the old codes admit. Until the day of the move, you can repeat this with a newer file.
c-takeover-one-event = All rows are for this event
c-takeover-rows = { $name } ({ $count ->
    [one] 1 row
   *[other] { $count } rows
})
c-takeover-no-product = No product
c-takeover-nobody = Admits nobody
c-takeover-find-event = Find it in the file
c-takeover-in-file = In the file: { $event }
c-takeover-open = { $count ->
    [one] 1 question is open. Answer it
   *[other] { $count } questions are open. Answer them
} to see the dry run.
c-takeover-choose = Choose one.
c-takeover-ask-event_value = This event in the file
c-takeover-ask-confirm_start = These tickets are for this event
c-takeover-ask-headings = What do these columns mean?
c-takeover-ask-statuses = What does each status mean?
c-takeover-ask-products = Where do these products admit?
c-takeover-ask-quantity_for = A quantity is that of
c-takeover-ask-price = Price of each ticket
c-takeover-ask-price_for = A price is that of
c-takeover-ignore = Ignore it
c-takeover-any-value = { $heading }: filled in
c-takeover-no-value = { $heading }: empty
c-takeover-statuses-paid = Paid: admits
c-takeover-statuses-checked_in = Has entered
c-takeover-statuses-checked_out = Has entered and left
c-takeover-statuses-pays_later = Pays later: admits
c-takeover-statuses-pending = Unpaid: only keeps its place
c-takeover-statuses-cancelled = Cancelled or refunded
c-takeover-quantity_for-row = its row, which is that many tickets
c-takeover-quantity_for-order = its order: each row is one ticket
c-takeover-price_for-each = each ticket
c-takeover-price_for-all = all tickets together
c-takeover-unpaid = Tickets for { $amount } admit, but are not paid yet. A cancellation owes nothing for them until an import shows them as paid.
c-takeover-dry-run = This is a dry run. Nothing has been imported yet.
c-takeover-added = New tickets
c-takeover-added-note = { $orders ->
    [one] 1 order
   *[other] { $orders } orders
}, { $paid } paid
c-takeover-changed = Changed
c-takeover-unchanged = { $count } unchanged
c-takeover-voided = Voided
c-takeover-reserved = Reserved
c-takeover-pending = for unpaid orders
c-takeover-released = { $count } released
c-takeover-skipped = Skipped: { $count }
c-takeover-warnings = Warnings: { $count }
c-takeover-changes = Changes: { $count }
c-takeover-remembered = This event remembers the answers and columns of its last import. You can change them.
c-takeover-missing = Imported earlier, but not in this file: { $count }
c-takeover-missing-text = They may have been cancelled in the old system. They stay valid unless you void them.
c-takeover-missing-ticket = Order { $order }, position { $position }: { $place }
c-takeover-missing-pending = Order { $order }, not paid: { $place }
c-takeover-void = Void what the file lacks ({ $count })
c-takeover-void-text = Only if the file has all orders of this event. The places go on sale. Nobody gets money or an e-mail.
c-takeover-changed-meanwhile = The event’s tickets have changed since the dry run. Check the new numbers, and import again.
c-takeover-send = Import
c-takeover-importing = Importing … If this is interrupted, import the file again. Nothing is doubled.
c-takeover-done = The file is imported.
c-takeover-mail-title = New tickets by e-mail
c-takeover-mail-text = This is optional, because the old codes admit. Do it after the last import.
c-takeover-mail = Mail everybody their tickets
c-takeover-mail-confirm = { $count ->
    [one] 1 buyer gets their imported tickets
   *[other] { $count } buyers get their imported tickets
} by e-mail, also if they got them before. This cannot be undone.
c-takeover-mail-send = { $count ->
    [one] Mail 1 buyer
   *[other] Mail { $count } buyers
}
c-takeover-mailed = The tickets are on their way to { $count ->
    [one] 1 buyer
   *[other] { $count } buyers
}.
c-takeover-unreachable = Without an e-mail address: { $count }. Their old tickets admit.

## An imported order

c-payment-imported = Imported
c-old-order = Old order { $number }
c-refund-imported = This was paid in the old system. The refund of { $amount } is recorded at once: pay it in the old system. { $count ->
    [one] The ticket no longer admits.
   *[other] The { $count } tickets no longer admit.
}
c-refund-part-imported = The refund is recorded at once, up to { $amount }: pay it in the old system. This voids no tickets.
c-refund-in-old-system = Refunded in the old system
c-voided-by-import = Voided by an import
c-reason-cancelled-there = Cancelled in the old system
c-hand-back-imported = Imported orders are not refunded automatically. You owe { $amount }: pay it in the old system.
c-paid-there = I have paid { $amount } in the old system
c-no-exchange-imported = Imported tickets cannot be exchanged for another date or price level. Refund them, and sell new ones.
c-error-wrong_state-imported = { c-no-exchange-imported }

## Imported money

c-imported-title = Imported from the old system
c-imported-text = These tickets count as sold. Their money is in no other sum, and in no takings.
c-imported-paid = Paid there
c-imported-refunded = Refunded there
c-imported-owed = Owed
c-imported-settle = Record all imported debts as paid
c-imported-settle-text = Do this once you have paid back { $amount } in the old system. It moves no money, and cannot be undone.
c-imported-settle-send = Record as paid
c-back-imported = { $amount } was paid in the old system. You will owe it, and must pay it back there.

## Subscribers

c-renew-source = Subscribers
c-renew-list = List
c-renew-list-text = Choose an .xlsx or a CSV file with the name, e-mail address, section, row and seat of each subscriber. Each gets a reservation, and an e-mail with a link to pay. Do this before the sale opens. If you repeat it, nobody gets a second reservation or e-mail.
c-renewal-listed = Renewal from a list
