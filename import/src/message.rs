//! What an import tells people about their file. A message has a reason and its values, so that
//! the console can word it in the user's language.

use std::fmt;
use std::sync::Arc;

use strum::{EnumMessage, IntoStaticStr, VariantNames};

/// Most characters of a user's text that a message quotes.
const QUOTED_CHARS_MAX: usize = 200;
/// Most characters of [`Message::other`], which can list several texts.
const OTHER_CHARS_MAX: usize = 2_000;

/// Why something was refused, left out or assumed. Its name is part of the API. In the English
/// wording, `{value}` and `{other}` stand for those fields of the [`Message`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumMessage, IntoStaticStr, VariantNames)]
#[strum(serialize_all = "snake_case")]
pub enum Reason {
    // A whole file is refused.
    #[strum(message = "the file is too large: split it")]
    TooLarge,
    #[strum(message = "the workbook is damaged, has a password, or is of a kind such as .xls or \
                       .ods: save it as .xlsx")]
    Workbook,
    #[strum(
        message = "the workbook has several sheets that may be the list: set the sheet to one \
                       of {other}"
    )]
    SeveralSheets,
    #[strum(message = "the workbook has no sheet {value}: it has {other}")]
    NoSuchSheet,
    #[strum(message = "the file is not text in a known encoding: save it as CSV in UTF-8")]
    NotText,
    #[strum(message = "the file is no list with a header line, such as name,start,venue,price")]
    NoHeader,
    #[strum(message = "a quotation mark is never closed")]
    OpenQuote,
    #[strum(message = "the file has more than {other} rows: split it")]
    TooManyRows,
    #[strum(message = "the line has more than {other} cells")]
    TooManyCells,
    #[strum(message = "the line has more than {other} bytes")]
    LongLine,
    #[strum(message = "two columns are named {value}: remove one")]
    RepeatedColumn,
    #[strum(message = "these columns are missing: {other}")]
    MissingColumns,

    // A line is left out.
    #[strum(message = "the line has more cells than the header: put quotation marks around cells \
                       that contain the separator")]
    ExtraCells,
    #[strum(message = "the same event as line {other}")]
    RepeatedEvent,
    #[strum(message = "the cell is empty")]
    Empty,
    #[strum(message = "{value} is not a date or time, such as 2027-05-01 19:30 or 1 May 2027 \
                       7:30 pm")]
    NotDate,
    #[strum(
        message = "{value} is ambiguous: write it as 2027-05-01, or set the date order to dmy \
                       or mdy"
    )]
    AmbiguousDate,
    #[strum(message = "{value} is not a day of the calendar")]
    NoSuchDay,
    #[strum(message = "{value} has a weekday that does not match its date: correct one of them")]
    WrongWeekday,
    #[strum(message = "{value} has no year: add it, as in 01.05.2027")]
    NoYear,
    #[strum(message = "{value} has no valid time of day, such as 19:30")]
    NotTime,
    #[strum(message = "{value} is not enough: the start needs a date and a time of day")]
    IncompleteStart,
    #[strum(message = "{value} can be before or after noon: write it as 19:30 or with am or pm, \
                       or set the half of the day to am or pm")]
    AmbiguousHour,
    #[strum(message = "{value} may be a matinee beside the evening starts: add am or pm")]
    Matinee,
    #[strum(
        message = "{value} is how spreadsheets write a date without a time: add the time. For \
                       midnight, write 12 am, or set the half of the day to am"
    )]
    Midnight,
    #[strum(
        message = "{value} is skipped or repeated when the clocks change: add its offset from \
                       UTC, as in 02:30:00+02:00"
    )]
    ClockChange,
    #[strum(message = "{value} is before 1970")]
    TooEarly,
    #[strum(message = "{value} is not after the start")]
    EndBeforeStart,
    #[strum(message = "{value} contradicts another column")]
    Contradiction,
    #[strum(message = "{value} is not an IANA time zone, such as Europe/Berlin")]
    NotTimeZone,
    #[strum(message = "{value} is not a known country: write its code, such as DE")]
    NotCountry,
    #[strum(message = "{value} is not a number of places")]
    NotCapacity,
    #[strum(message = "{value} is not a price, such as 25.00 or 25,00")]
    NotPrice,
    #[strum(message = "{value} is ambiguous: write it with a dot as its decimal mark")]
    AmbiguousPrice,
    #[strum(message = "{value} is not a currency code, such as EUR")]
    NotCurrency,
    #[strum(message = "the price has no currency: state it in the column currency")]
    NoCurrency,
    #[strum(message = "{value} is not in the currency of its line")]
    OtherCurrency,
    #[strum(message = "{value} is not a tax rate, such as 7%")]
    NotTax,

    // Warnings.
    #[strum(message = "the file is not UTF-8, and was read as {other}: if names look wrong, save \
                       it as UTF-8")]
    OtherEncoding,
    #[strum(message = "some characters of the file cannot be read: check the names, and save it \
                       as UTF-8")]
    LostCharacters,
    #[strum(message = "only the sheet {value} was read, of {other}")]
    SheetUsed,
    #[strum(message = "{value} was left out, because it is above the header")]
    AboveHeader,
    #[strum(message = "unknown columns were ignored: {other}")]
    UnknownColumns,
    #[strum(message = "the column {value} was ignored, because \"{other}\" is used")]
    IgnoredColumn,
    #[strum(message = "several cities got the time zone {other}: check that it is right for each")]
    SharedTimeZone,
    #[strum(message = "the name was cut to {other} characters")]
    NameCut,
    #[strum(message = "the description was cut to {other} characters")]
    DescriptionCut,
    #[strum(message = "only the first {other} performers were kept")]
    PerformersCut,
    #[strum(message = "{value} stays a draft, because it may overlap \"{other}\" at its venue: \
                       check both")]
    Overlap,
    #[strum(message = "{value} stays a draft, because it may replace \"{other}\", which is \
                       published but not in the file: move or cancel that, or allow both")]
    Replaces,
    #[strum(message = "{value} differs from its entry, and stays as it was edited")]
    Edited,
    #[strum(message = "the price of {value} was ignored, because the seating plan has no such \
                       price level: it has {other}")]
    UnknownLevel,
    #[strum(message = "all price levels of {value} got the same price: for different ones, add \
                       the columns {other}")]
    OnePrice,

    // A list of orders or subscribers is refused.
    #[strum(message = "the file is empty")]
    NoRows,
    #[strum(message = "the file has no column {other}")]
    NoSuchColumn,
    #[strum(message = "{value} is not one of the file's events: choose one, such as {other}")]
    NoSuchEvent,
    #[strum(message = "no column names the event {value}: choose the column")]
    NoEventColumn,
    #[strum(message = "the seating plan has no area {value}")]
    NoSuchArea,
    #[strum(message = "{value} is not a possible answer: choose one of {other}")]
    NotChoice,

    // Staff are asked about a list of orders.
    #[strum(message = "the column {value} names several events, such as {other}: choose one, or \
                       state that all rows are of this event")]
    SeveralEvents,
    #[strum(message = "the rows start at {value}, and this event at {other}: confirm that they \
                       are for this event")]
    OtherStart,
    #[strum(message = "the rows name {value}, which is another of your events: choose it if they \
                       are for this one")]
    OtherEvent,
    #[strum(message = "the column {value} may change who gets in: say what it means, or that it \
                       is ignored. It has {other}")]
    UnreadColumn,
    #[strum(message = "{value} is not a known status: say what it means")]
    NotStatus,
    #[strum(message = "the product {value} has no seat: choose its area, or state that it admits \
                       nobody")]
    NoArea,
    #[strum(
        message = "several rows of an order have the quantity {value}: say whether it is that \
                       of each row, or of the order"
    )]
    RepeatedQuantity,
    #[strum(message = "no column has the prices: assign one, or enter the price of a ticket")]
    NoPrices,
    #[strum(message = "{value} is beside a quantity: say whether it is the price of each ticket, \
                       or of all")]
    PriceOfSeveral,

    // An order or a subscriber is left out.
    #[strum(message = "{value} is not in the seating plan")]
    NotInPlan,
    #[strum(message = "{value} fits several seats: write its section as the seating plan does")]
    AmbiguousSeat,
    #[strum(message = "{value} is not a run of adjacent seats: list each seat, as in 5, 7, 9")]
    AmbiguousSeats,
    #[strum(message = "the line has no seat: add its row and number")]
    NoSeat,
    #[strum(message = "the seat {value} is also in line {other}")]
    RepeatedSeat,
    #[strum(message = "the position {value} of this order is also in line {other}")]
    RepeatedPosition,
    #[strum(message = "the ticket has the same code as that in line {other}")]
    RepeatedCode,
    #[strum(message = "{value} is not a position in an order, such as 1")]
    NotPosition,
    #[strum(message = "{value} is not in {other}, the currency of the event")]
    NotEventCurrency,
    #[strum(message = "the quantity is {value}: list as many seats, or give each its own line")]
    NotOneTicket,
    #[strum(message = "{value} is not a number of places from 1 to {other}")]
    NotQuantity,
    #[strum(message = "{value} is not a list of hashes with 64 hexadecimal digits each")]
    NotCodeHash,
    #[strum(message = "a spreadsheet has turned the text into {value}: export the file again, \
                       and import it without saving it in a spreadsheet")]
    Mangled,
    #[strum(message = "the order number has more than {other} characters")]
    LongOrderNumber,
    #[strum(message = "the order has more than {other} tickets: divide it among several order \
                       numbers")]
    LargeOrder,
    #[strum(message = "the list has more than {other} places: split it")]
    TooManyPlaces,
    #[strum(message = "the line has neither a name nor an e-mail address")]
    NoSubscriber,
    #[strum(
        message = "the line has no order number, code, seat or person by which a later import \
                       could know it"
    )]
    Unidentified,

    // A row of an order gives no ticket.
    #[strum(message = "the ticket is cancelled or expired: it is not imported, and is voided if \
                       it was imported before")]
    Cancelled,
    #[strum(message = "the ticket is unpaid or blocked: it admits nobody, and {value} is kept \
                       off sale")]
    Pending,
    #[strum(message = "{value} admits nobody, so it is not imported")]
    AdmitsNobody,
    #[strum(message = "the line is a total, so it is not imported")]
    Total,
    #[strum(message = "the line is a refund, which cancels line {other}")]
    Credit,

    // The sale is in the way of a row.
    #[strum(message = "{value} is not free, so the order is not imported")]
    PlaceTaken,
    #[strum(message = "another ticket has the code of the ticket for {value}, so the order is \
                       not imported")]
    CodeTaken,
    #[strum(message = "{value} is not free, so the ticket keeps its place")]
    NewPlaceTaken,
    #[strum(message = "another ticket has the new code, so the ticket for {value} keeps its code")]
    NewCodeTaken,
    #[strum(message = "the ticket for {value} was used or changed here, so it stays as it is")]
    ChangedHere,
    #[strum(message = "the ticket for {value} was refunded here, so it stays void, although its \
                       row is paid")]
    RefundedHere,
    #[strum(message = "{value} is not free, so it cannot be kept for this unpaid order")]
    PendingTaken,
    #[strum(message = "{value} is not sold in this bundle")]
    NotInBundle,
    #[strum(message = "{value} is not free: it is held, sold, reserved, blocked or set aside")]
    RenewalTaken,
    #[strum(message = "an earlier list has reserved {value} for another name or address: the box \
                       office can copy its link")]
    RenewedForOther,

    // Warnings about orders and subscribers.
    #[strum(message = "the headings are unknown, and this line was read as the header")]
    HeaderAssumed,
    #[strum(message = "several columns are named {value}, and the first is used")]
    FirstColumnUsed,
    #[strum(message = "the seating plan has no section {value}: its seats were found by row and \
                       number, first in \"{other}\"")]
    SectionAssumed,
    #[strum(message = "{value} is not an e-mail address, so this person gets no e-mail")]
    NotEmail,
    #[strum(message = "the event has no ticket type {value}, so the ticket has none. It keeps \
                       its price")]
    UnknownTicketType,
    #[strum(message = "tickets without a code: {other}. Their buyers need new tickets to get in")]
    NoCodes,
    #[strum(message = "no column is read as a name, so the door list has none: assign one if the \
                       file has names")]
    NoNames,
    #[strum(message = "only {other} of the ticket's old codes were kept")]
    CodesCut,
    #[strum(
        message = "the ticket was checked in before this event's doors opened, so it will admit \
                       again"
    )]
    CheckedIn,
    #[strum(message = "the ticket was offered to a friend, and stays with its holder, who has no \
                       code for it: mail them their tickets")]
    Offered,
    #[strum(message = "the ticket for {value} is voided, although it was used or changed here")]
    VoidedThoughChanged,
    #[strum(message = "the ticket for {value} is voided, because its row is not paid, or missing")]
    Voided,

    // An import changes a ticket.
    #[strum(message = "the ticket for {value} moves to {other}")]
    NewPlace,
    #[strum(message = "the ticket for {value} gets another code")]
    NewCode,
    #[strum(message = "the ticket for {value} goes to {other}")]
    NewAddress,
    #[strum(message = "the ticket for {value} gets the name {other}")]
    NewName,
    #[strum(message = "what was paid for the ticket for {value} changes: {other}")]
    NewPrice,
    #[strum(message = "the ticket for {value} has entered")]
    NewEntry,
}

/// A sentence about a file, with its place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    pub reason: Reason,
    /// From 1. `None` if the message is about the whole file.
    pub line: Option<u64>,
    /// From 1.
    pub column: Option<usize>,
    /// The name of the column in the file, or empty. All messages about a column share it.
    pub heading: Arc<str>,
    /// The text that the message is about, or empty.
    pub value: String,
    /// A limit, or what the value was compared with, or empty.
    pub other: String,
}

impl Message {
    pub fn new(reason: Reason) -> Self {
        let [value, other] = Default::default();
        Self { reason, line: None, column: None, heading: Arc::default(), value, other }
    }

    pub fn at(self, line: u64) -> Self {
        Self { line: Some(line), ..self }
    }

    pub fn value(self, value: &str) -> Self {
        Self { value: quoted(value).to_owned(), ..self }
    }

    pub fn other(self, other: impl fmt::Display) -> Self {
        Self { other: other.to_string().chars().take(OTHER_CHARS_MAX).collect(), ..self }
    }

    /// The place, such as "line 3, column 2 (Date)". Empty for the whole file.
    pub fn pointer(&self) -> String {
        let line = self.line.map(|line| format!("line {line}"));
        let column = self.column.map(|column| format!(", column {column}"));
        let heading = (!self.heading.is_empty()).then(|| format!(" ({})", self.heading));
        [line, column, heading].into_iter().flatten().collect()
    }

    /// The sentence in English, without its place.
    pub fn detail(&self) -> String {
        let parts = self.reason.get_message().unwrap_or_default().split("{value}");
        let parts = Vec::from_iter(parts.map(|part| part.replace("{other}", &self.other)));
        parts.join(&format!("{:?}", self.value))
    }
}

/// As much of a user's text as a message quotes.
pub(crate) fn quoted(text: &str) -> &str {
    text.char_indices().nth(QUOTED_CHARS_MAX).map_or(text, |(end, _)| &text[..end])
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.line.is_some() {
            write!(f, "{}: ", self.pointer())?;
        }
        f.write_str(&self.detail())
    }
}

impl std::error::Error for Message {}
