### The files that staff bring and download.

## The import of events

c-import-series = Series
c-half-of-day = A start such as 7:30 means
c-half-am = 7:30 in the morning, as written
c-half-pm = 7:30 in the evening, in all lines named above

## The place of a message

c-file-line = line { $line }
c-file-cell = line { $line }, column { $heading }
c-file-key = Key

## A file is refused

c-file-too_large = The file is too large. Split it.
c-file-workbook = This workbook is damaged, has a password, or is of an older kind. Save it as .xlsx, and choose that file.
c-file-several_sheets = Several sheets of this workbook may have the list. Choose one.
c-file-no_such_sheet = The workbook has no sheet “{ $value }”.
c-file-sheet_used = Only the sheet “{ $value }” was read.
c-list-sheet = Sheet
c-file-not_text = This file is not text. Save it as CSV in UTF-8.
c-file-no_header = The file has no row with the names of the columns, as in the example.
c-file-open_quote = A quotation mark is never closed.
c-file-too_many_rows = The file has more than { $other } rows. Split it.
c-file-too_many_cells = The line has more than { $other } cells.
c-file-long_line = The line has more than { $other } bytes.
c-file-repeated_column = Two columns are named “{ $value }”. Remove one.
c-file-missing_columns = The file lacks these columns: { $other }. Add them, or fill in the form below.

## A line is left out

c-file-extra_cells = The line has more cells than there are columns. Put quotation marks around cells that contain the separator.
c-file-repeated_event = This is the same event as in line { $other }.
c-file-empty = The cell is empty.
c-file-not_date = “{ $value }” is not a date or time, such as 2031-05-01 19:30.
c-file-ambiguous_date = In “{ $value }”, the day or the month can be first. Choose below what such a date means.
c-file-no_such_day = “{ $value }” is not a day of the calendar.
c-file-wrong_weekday = In “{ $value }”, the weekday does not match the date.
c-file-no_year = “{ $value }” has no year.
c-file-not_time = “{ $value }” has no time of day, such as 19:30.
c-file-incomplete_start = “{ $value }” is not enough. The start needs a date and a time of day.
c-file-matinee = “{ $value }” may be a matinee, while the other starts are in the evening. Add “am” or “pm”.
c-file-ambiguous_hour = “{ $value }” can be before or after noon. Correct it, or choose below what it means.
c-file-midnight = “{ $value }” may be a date without a time. Add the time. If it starts at midnight, choose “as written” below.
c-file-clock_change = “{ $value }” is skipped or repeated when the clocks change. Add its offset from UTC, as in 02:30:00+02:00.
c-file-too_early = “{ $value }” is before 1970.
c-file-end_before_start = “{ $value }” is not after the start.
c-file-contradiction = “{ $value }” contradicts another column.
c-file-not_time_zone = “{ $value }” is not a time zone, such as Europe/London.
c-file-not_country = “{ $value }” is not a known country. Write its code, such as GB.
c-file-not_capacity = “{ $value }” is not a number of places.
c-file-not_price = “{ $value }” is not a price, such as 25.00.
c-file-ambiguous_price = “{ $value }” can mean two prices. Write it with a dot before its decimals.
c-file-not_currency = “{ $value }” is not a currency, such as EUR.
c-file-no_currency = The price has no currency. Choose one below.
c-file-other_currency = “{ $value }” is not in the currency of its line.
c-file-not_tax = “{ $value }” is not a tax rate, such as 7%.

## Warnings

c-file-other_encoding = The file was read in the character set { $other }. If names look wrong, save it as CSV in UTF-8.
c-file-lost_characters = Some characters cannot be read. Check the names, and save the file as CSV in UTF-8.
c-file-above_header = “{ $value }” was left out, because it is above the names of the columns.
c-file-unknown_columns = These columns are unknown, and were left out: { $other }.
c-file-ignored_column = The column “{ $value }” was left out, because “{ $other }” is used.
c-file-shared_time_zone = Several cities got the time zone { $other }. Check that it is right for each.
c-file-name_cut = The name was cut to { $other } characters.
c-file-description_cut = The description was cut to { $other } characters.
c-file-performers_cut = Only the first { $other } performers were kept.
c-file-overlap = “{ $value }” stays a draft, because it may overlap “{ $other }” at its venue. Check both.
c-file-replaces = “{ $value }” stays a draft, because it may replace “{ $other }”, which is published but not in the file. Move or cancel that date, or publish both.
c-file-edited = “{ $value }” differs from the file, and stays as it was edited.
c-file-unknown_level = The price for “{ $value }” was ignored, because the seating plan has no such price level. It has: { $other }.
c-file-one_price = All price levels of “{ $value }” got the same price. For different ones, add the columns { $other }.

## A list of orders or subscribers is refused

c-file-no_rows = The file is empty.
c-file-no_such_column = The file has no column { $other }.
c-file-several_events = The column “{ $value }” names several events. Choose the one to import here.
c-file-no_such_event = “{ $value }” is not one of the file’s events. Choose one, such as { $other }.
c-file-no_event_column = No column names the event “{ $value }”. Choose the column.
c-file-no_such_area = The seating plan has no area “{ $value }”.
c-file-not_choice = “{ $value }” is not a possible answer. Choose one of: { $other }.
c-file-other_event = The rows name “{ $value }”, which is another of your events. Choose it only if they are for this one.
c-file-other_start = The rows start at “{ $value }”, but this event starts at { $other }.
c-file-unread_column = The column “{ $value }” may change who gets in. Say what it means. It has: { $other }.
c-file-repeated_quantity = Several rows of an order have the quantity “{ $value }”.
c-file-no_prices = No column has the prices. Enter one, or choose the column under “Assign columns”.
c-file-price_of_several = The price “{ $value }” is in a row with a quantity.

## An order or a subscriber is left out

c-file-not_in_plan = “{ $value }” is not in the seating plan.
c-file-ambiguous_seat = “{ $value }” fits several seats. Write its section as the seating plan does.
c-file-ambiguous_seats = “{ $value }” is not a run of adjacent seats. List each seat, as in 5, 7, 9.
c-file-no_seat = The line has no seat. Add its row and number.
c-file-no_area = The product “{ $value }” has no seat. Choose its area, or state that it admits nobody.
c-file-repeated_seat = The seat “{ $value }” is also in line { $other }.
c-file-repeated_position = The position “{ $value }” of this order is also in line { $other }.
c-file-repeated_code = The ticket has the same code as that in line { $other }.
c-file-not_position = “{ $value }” is not a position in an order, such as 1.
c-file-not_status = “{ $value }” is not a known status. Say what it means.
c-file-not_event_currency = “{ $value }” is not in { $other }, the currency of the event.
c-file-not_one_ticket = The quantity is “{ $value }”. List as many seats, or give each its own line.
c-file-not_quantity = “{ $value }” is not a number of places from 1 to { $other }.
c-file-not_code_hash = “{ $value }” is not a list of hashes with 64 hexadecimal digits each.
c-file-mangled = A spreadsheet has turned the text into “{ $value }”. Export the file again, and import it without saving it in a spreadsheet.
c-file-long_order_number = The order number has more than { $other } characters.
c-file-large_order = The order has more than { $other } tickets. Divide it among several order numbers.
c-file-too_many_places = The list has more than { $other } places. Split it.
c-file-no_subscriber = The line has neither a name nor an e-mail address.
c-file-unidentified = The line has no order number, code, seat or person by which a later import could know it.

## A row of an order gives no ticket

c-file-cancelled = The ticket is cancelled or expired. It is not imported, and is voided if it was imported before.
c-file-pending = The ticket is unpaid or blocked. It admits nobody, and “{ $value }” is kept off sale.
c-file-admits_nobody = “{ $value }” admits nobody, so it is not imported.
c-file-total = The line is a total, so it is not imported.
c-file-credit = The line is a refund, which cancels line { $other }.

## The sale is in the way of a row

c-file-place_taken = “{ $value }” is not free, so the order is not imported.
c-file-code_taken = Another ticket has the code of the ticket for “{ $value }”, so the order is not imported.
c-file-new_place_taken = “{ $value }” is not free, so the ticket keeps its place.
c-file-new_code_taken = Another ticket has the new code, so the ticket for “{ $value }” keeps its code.
c-file-changed_here = The ticket for “{ $value }” was used or changed here, so it stays as it is.
c-file-refunded_here = The ticket for “{ $value }” was refunded here, so it stays void, although its row is paid.
c-file-pending_taken = “{ $value }” is not free, so it cannot be kept for this unpaid order.
c-file-not_in_bundle = “{ $value }” is not sold in this bundle.
c-file-renewal_taken = “{ $value }” is not free. It is held, sold, reserved, blocked or set aside.
c-file-renewed_for_other = An earlier list has reserved “{ $value }” for another name or address. The box office can copy its link.

## Warnings about orders and subscribers

c-file-header_assumed = The names of the columns are unknown. They were read from this line.
c-file-first_column_used = Several columns are named “{ $value }”. The first is used.
c-file-section_assumed = The seating plan has no section “{ $value }”. Its seats were found by row and number, first in “{ $other }”.
c-file-not_email = “{ $value }” is not an e-mail address, so this person gets no e-mail.
c-file-unknown_ticket_type = The event has no ticket type “{ $value }”, so the ticket has none. It keeps its price.
c-file-no_codes = Tickets without a code: { $other }. Their buyers need new tickets to get in.
c-file-no_names = No column is read as a name, so the door list has none. If the file has names, choose “Assign columns”.
c-file-codes_cut = Only { $other } of the ticket’s old codes were kept.
c-file-offered = The ticket was offered to a friend, and stays with its holder, who has no code for it. Send them their tickets.
c-file-checked_in = The ticket was checked in before this event’s doors opened, so it will admit again.
c-file-voided = The ticket for “{ $value }” is voided, because its row is not paid, or missing.
c-file-voided_though_changed = The ticket for “{ $value }” is voided, although it was used or changed here.
c-file-new_place = The ticket for “{ $value }” moves to “{ $other }”.
c-file-new_code = The ticket for “{ $value }” gets another code.
c-file-new_address = The ticket for “{ $value }” goes to { $other }.
c-file-new_name = The ticket for “{ $value }” gets the name “{ $other }”.
c-file-new_price = What was paid for the ticket for “{ $value }” changes: { $other }.
c-file-new_entry = The ticket for “{ $value }” has entered.

## An event that could be read is refused

c-entry-invalid = { $field }: this value cannot be used.
c-entry-too_long = { $field }: the text is too long.
c-entry-out_of_range = { $field }: the value is too high or too low.
c-entry-out_of_range-ends_at = The end must be after the start, by at most a year.
c-entry-in_the_past = The start is in the past.
c-entry-duplicate = Another event in the file has the same key.
c-entry-not_payable-currency = Your payment provider does not take this currency.
c-entry-not_payable-price = Your payment provider cannot charge this price.
c-entry-no_summer_time = This time zone has no summer time. Use that of the city, such as { $proposal }.
c-entry-missing-capacity = The venue has no seating plan. Enter the number of places below.
c-entry-missing-level_prices = A price level of the seating plan has no price. Give each level a column, named “price” and the level’s name, or enter a price below.
c-entry-duplicate-level_prices = Two columns have the price of the same level. Remove one.
c-entry-differs-capacity = The venue’s seating plan has another number of places. Empty the cell to use that plan.
c-entry-differs-time_zone = The venue’s time zone was corrected. Correct it in the file too.
c-entry-differs-key = This event exists already, and differs in: { $fields }. Edit it, or delete its draft.
c-entry-venue_occupied = Another event was just published for that time. Check both.
c-entry-refused = This event could not be saved. Import the file again.
c-invalid-no_summer_time = This time zone has no summer time. Choose that of the city, such as Europe/London.

## Lists of members

c-members-choose = Choose a column
c-members-no-column = Choose the column that means the same person in every list, such as a membership number. A number that counts the rows does not.
c-members-save-workbook = Download as a spreadsheet

## Seating plans, and the names of exports

c-plan-for-venue = Make this the venue’s plan when I publish
c-export-orders-name = Orders
c-export-tickets-name = Tickets
