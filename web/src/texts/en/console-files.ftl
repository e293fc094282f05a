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
c-file-workbook = This file is a workbook. Save it as CSV in your spreadsheet, and choose that file.
c-file-not_text = This file is not text. Save it as CSV in UTF-8.
c-file-no_header = The file has no row with the names of the columns, as in the example.
c-file-open_quote = A quotation mark is never closed.
c-file-too_many_rows = The file has more than { $other } rows. Split it.
c-file-too_many_cells = The line has more than { $other } cells.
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
c-file-edited = “{ $value }” differs from the file, and stays as it was edited.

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
