### E-mails and printed tickets. The node reads this file at its start, and writes to each person in their language.
### An e-mail is a text with a .subject. In its HTML form, the .button replaces the line that ends with the link.
### The variable "facts" has the event's name, date and venue, on several lines.

## Formats

decimal-separator = ,
money = { $amount } { $currency ->
    [EUR] €
   *[other] { $currency }
}
day = { $day }. { month } { $year }
span = { $start } – { weekday }, { $date }
moment = { weekday }, { $date }, { $hour }:{ $minute } Uhr
time-of-day = { $hour }:{ $minute } Uhr
moment-with-zone = { $moment } { $zone ->
    [CET] MEZ
    [CEST] MESZ
    [EET] OEZ
    [EEST] OESZ
    [WET] WEZ
    [WEST] WESZ
   *[other] { $zone }
}
weekday = { $weekday ->
    [1] Montag
    [2] Dienstag
    [3] Mittwoch
    [4] Donnerstag
    [5] Freitag
    [6] Samstag
   *[7] Sonntag
}
month = { $month ->
    [1] Januar
    [2] Februar
    [3] März
    [4] April
    [5] Mai
    [6] Juni
    [7] Juli
    [8] August
    [9] September
    [10] Oktober
    [11] November
   *[12] Dezember
}
no-date = Verschoben, neuer Termin folgt

## The seller

seller = Verkäufer: { $value }
seller-tax-id = Steuernummer: { $value }
seller-tax-note = { $value }
seller-contact = Kontakt: { $value }
legal-terms = AGB
legal-privacy = Datenschutz
legal-notice = Impressum

## Events and places

organiser = Veranstalter: { $name }, { $email }
performers = Mit { $names }
doors-open = Einlass: { $at }
doors-close = Einlass bis: { $at }
ends = Ende: { $at }
min-age = Mindestalter: { $age }
entry = Ein Ticket gilt { $admits }. Du kannst es { $transfer }.
entry-times = { $times ->
    [1] für einen Eintritt
   *[other] für { $times } Eintritte
}
entry-out-then-in = erneut, wenn du es beim Gehen scannen lässt
entry-daily = an jedem Tag
transfer-always = weitergeben
transfer-until = bis { $until } weitergeben
transfer-never = nicht weitergeben
place-section =
    { $name ->
        [Standing] Stehplatz
       *[other] { $name }
    }
place-row = Reihe { $name }
place-seat = Platz { $name }
# The plan, price level and area that an import of events creates for a new venue.
imported-plan = Freie Platzwahl
imported-level = Eintritt
imported-area = Innenraum

## Printed tickets

ticket-file = ticket-{ $number }.pdf
ticket-code = QR-Code des Tickets
ticket-code-title = Einlasscode: { $name }, { $start }, { $place }
ticket-title = Ticket: { $name }, { $place }
ticket-seated = { $section }, Reihe { $row }, Platz { $seat }
ticket-standing = { $area } (freie Platzwahl)
ticket-section = Block
ticket-row = Reihe
ticket-seat = Platz
ticket-area = Bereich
ticket-gate = Eingang
ticket-gates = Eingänge
ticket-map = Dein Platz
# At most 45 characters.
ticket-map-arrow = Der Pfeil zeigt zu Bühne oder Spielfeld.
ticket-type = Ticketart: { $name }
ticket-price = Preis: { $price }
ticket-bundle = Enthalten in { $name }
ticket-free = Preis: kostenlos
ticket-id = Ticket { $id } (Ausgabe { $issue })
ticket-order = Bestellung { $id }
ticket-terms-title = Gut zu wissen
ticket-terms =
    Wer diesen QR-Code zuerst zeigt, wird eingelassen. Teile ihn nicht, und veröffentliche kein Bild davon.
    Wenn du das Ticket weitergibst oder erstattet bekommst, gilt diese Seite nicht mehr.
    Behalte das Ticket, bis du gehst.
    Du kannst den QR-Code auch auf dem Handy zeigen. Stelle den Bildschirm dafür hell.
    Es gelten die AGB des Verkäufers und die Hausordnung der Spielstätte.
ticket-replacement = { "\uFFFD" } steht für ein Zeichen, das diese Seite nicht darstellen kann. Das Ticket gilt, und der Shop zeigt den ganzen Text.

## Wallet files

wallet-bundle = Enthalten in
wallet-type = Ticketart
wallet-date = Termin
wallet-name = Für
wallet-event = Veranstaltung
wallet-venue = Ort
wallet-ticket = Ticket
wallet-receipt = Belegnummer
wallet-seller = Fragen
wallet-changes = Änderungen
    .text = Dieses Ticket aktualisiert sich nicht von selbst. Ändert sich der Termin, der Platz oder der Code, füge es im Shop erneut hinzu.
wallet-add-again = Tickets im Wallet deines Handys aktualisieren sich nicht von selbst. Wenn du dort welche hast, füge sie erneut hinzu.

## The link to the tickets. It also ends the e-mails about orders, refunds, tickets and changes.

view-tickets = Deine Tickets anzeigen
tickets-link =
    { view-tickets }:

    { $link }
guest-link =
    { tickets-link }

    Wer diesen Link hat, kann deine Tickets benutzen. Gib ihn deshalb nicht weiter. Du kannst damit auch ein Konto erstellen oder deine Daten löschen lassen.

    Wenn du keine Tickets bestellt hast, hat sich jemand bei der Adresse vertippt. Ignoriere dann diese E-Mail.
joined-guest-link =
    { tickets-link }

    Wer diesen Link hat, kann diese Tickets benutzen. Gib ihn deshalb nicht weiter. Du findest sie auch in deinem Konto.
other-guest-links = Deine weiteren Bestellungen für diese Veranstaltung haben eigene Links. Gib sie nicht weiter:
earlier-guest-links = Deine früheren Bestellungen haben eigene Links. Gib sie nicht weiter:
guest-links = Diese Links öffnen die Tickets, die du als Gast gekauft hast. Gib sie nicht weiter:
more-guest-links =
    Zu dieser Adresse gibt es mehr Bestellungen, als in eine E-Mail passen. In einem Konto findest du alle, sobald du die Adresse dafür bestätigt hast:

    { $link }
guest-tickets =
    { $reason }

    { $orders }{ $closing }
    .subject = Deine Tickets
    .button = { view-tickets }
guest-asked = Du hast den Link zu deinen Tickets angefordert.
account-tickets =
    { guest-asked } Melde dich an, um die Tickets in deinem Konto zu sehen:

    { $link }

    Wenn du dein Passwort vergessen hast, kannst du dort ein neues anfordern.
    .subject = { guest-tickets.subject }
    .button = { view-tickets }
guest-logged-out = Du hast dich überall abgemeldet, deshalb gelten die Links in früheren E-Mails nicht mehr. Hier ist dein neuer Link.

## Orders. The receipt follows the first three e-mails.

ordered = Danke für deine Bestellung.
    .subject = Deine Tickets für { $name }
payment-failed = Deine Zahlung ist fehlgeschlagen. Deshalb ist deine Bestellung storniert, und ihre Tickets gelten nicht. Es wurde nichts abgebucht.
    .subject = Deine Bestellung für { $name } ist storniert
charged-back = Deine Bank hat die Zahlung für diese Bestellung zurückgebucht, deshalb gelten die Tickets nicht mehr.
    .subject = Deine Tickets für { $name } gelten nicht mehr
total = Summe: { $total }
total-with-tax = { total }, enthält { $tax } Steuer ({ $percent } %)
total-with-fee =
    { total }
    Darin enthalten: { $parts }.
discount = Ein Rabatt von { $amount } ist schon abgezogen.
receipt-number = Belegnummer: { $receipt }
order-number = Bestellnummer: { $order }
receipt =
    { receipt-number }
    Kaufdatum: { $day }
    { order-number }
order-lost =
    Deine Bestellung ist durch eine technische Störung verloren gegangen. Das tut uns leid. Die Tickets gelten nicht mehr und werden am Einlass abgewiesen.

    { $facts }{ order-number }

    Du bekommst deine Zahlung von { $amount } zurück, soweit sie noch nicht erstattet wurde. Wenn das Geld in zehn Tagen nicht da ist, melde dich bitte bei uns.

    Hier kannst du neue Tickets kaufen: { $link }
    .subject = Deine Tickets gelten nicht mehr
    .button = Neue Tickets kaufen
order-lost-for-event = { order-lost }
    .subject = { charged-back.subject }
    .button = { order-lost.button }

## Refunds. The variable "back" is a sentence about the money.

cancelled = „{ $name }“ ist abgesagt.
    .subject = Abgesagt: { $name }, { $start }
refunded = { $outcome }
    .subject = Deine Erstattung für { $name }
returned = { $outcome }
    .subject = Deine Rückgabe für { $name }
imported = Wir sind in einen neuen Ticketshop umgezogen, und deine Bestellung ist mitgekommen. Hier sind deine Tickets. Die aus dem alten Shop gelten weiter, wenn sich deine Plätze oder Codes seitdem nicht geändert haben. Altes und neues Ticket sind dasselbe, deshalb gilt nur eines zum Einlass.
    .subject = { ordered.subject }
ordered-exchange = Hier sind die neuen Tickets aus deinem Umtausch.
    .subject = { ordered.subject }
exchange-dates =
    Alter Termin: { $before }
    Neuer Termin: { $after }
exchange-back = Für die alten Tickets bekommst du { $amount } auf das damalige Zahlungsmittel zurück.
exchange-back-less-fee = { exchange-back } Der Abzug von { $fee } ist schon berücksichtigt.
refunded-exchanged =
    Dein Umtausch ist fertig. Deine neuen Tickets stehen in einer eigenen E-Mail und ersetzen diese:

    { $outcome }
    .subject = Dein Umtausch für { $name }
refunded-cancelled = { cancelled } { $outcome }
    .subject = { cancelled.subject }
amount-including = { $amount } (darin { $parts })
part-fee-tax = { part-tax } auf die Gebühr
part-fee = eine Gebühr von { $fee }
part-tax = { $tax } Steuer zu { $percent } %
back-free = Die Tickets waren kostenlos, deshalb gibt es nichts zu erstatten.
back-collect = Die Kasse zahlt dir { $amount } zurück. Bitte hole das Geld dort ab.
back-disputed = Du hast diese Zahlung angefochten, deshalb entscheidet deine Bank über das Geld. Wenn sie es dir nicht zurückgibt, schuldet dir der Veranstalter die Erstattung.
back-by-hand = Deine Zahlung ist zu alt, um sie auf dein Zahlungsmittel zu erstatten. Der Veranstalter weiß Bescheid und schuldet dir { $amount }.
back-nothing = Es wird kein Geld erstattet.
back-partly = Die Kasse hat { $amount } erstattet und schuldet dir noch { $owed }.
back-in-person = Die Kasse hat { $amount } erstattet.
back-imported = Du bekommst { $amount } über den Shop zurück, in dem du die Tickets gekauft hast.
back-imported-owed = Der Veranstalter schuldet dir { $amount } und erstattet das Geld über den Shop, in dem du die Tickets gekauft hast.
back-online = Wir erstatten { $amount } auf dein Zahlungsmittel.
back-owed = Der Veranstalter weiß Bescheid und schuldet dir das Geld weiterhin.
returned-none = { $back } { stays-valid }
returned-no-more = { $back } Mit dieser Erstattung wird kein Ticket storniert.
returned-all = Deine Tickets wurden storniert und gelten nicht mehr. { $back }
returned-some = { $back } Deine Tickets:
state-returned = { $place }: storniert, nicht mehr gültig
state-returned-earlier = { $place }: schon früher storniert
state-transferred = { $place }: weitergegeben
state-valid = { $place }: bleibt gültig
refund-failed = Wir konnten { $amount } nicht auf dein Zahlungsmittel erstatten. { $back }
    .subject = Deine Erstattung für { $name } ist fehlgeschlagen

## Bundles. The variable "bundle" is the name of one.

ordered-bundle = { ordered } Jeder Termin hat eigene Tickets. Über den Link unten kannst du sie auf dem Handy zeigen oder ausdrucken.
    .subject = { ordered.subject }
bundle-date-list = { $count } Termine:
bundle-date-cancelled = { $date } (abgesagt)
bundle-date-tickets = Hier sind deine Tickets für diesen Termin.
    .subject = { ordered.subject }
bundle-date-void = Deine Tickets für diesen Termin gelten nicht mehr.
bundle-date-share = { bundle-date-void } Du bekommst seinen Anteil am Preis von „{ $bundle }“ zurück. Der Betrag steht in einer eigenen E-Mail.
bundle-returns = Jetzt zurückgegeben:
bundle-returns-earlier = Schon früher zurückgegeben:
bundle-return =
    { $dates } ({ $count ->
        [one] ein Ticket
       *[other] { $count } Tickets
    }): { $amount }
returned-some-dates = { $back } Die unten genannten Termine sind zurückgegeben. Deine anderen Tickets bleiben gültig.
renewal =
    Wir halten deine Plätze für „{ $name }“ bis { $until } frei:

    { $places }

    Um alle oder einige zu verlängern, öffne diesen Link und bezahle. Es gilt der Preis des Tages. Ermäßigungen wählst du dort.

    { $link }

    Wer diesen Link hat, kann deine Plätze kaufen. Wenn du sie nicht möchtest, musst du nichts tun: Sie gehen danach in den Verkauf.

    { $dates }
    .subject = Verlängere deine Plätze für { $name }
    .button = Plätze verlängern
renewal-price = { $price } bis { $until }
renewal-sooner =
    Wir können deine Plätze für „{ $name }“ nur bis { $until } freihalten. Das ist früher als angekündigt, und es tut uns leid.

    Wenn du noch nicht verlängert hast, öffne bis dahin diesen Link und bezahle:

    { $link }
    .subject = Neue Frist für deine Plätze für { $name }
    .button = Plätze verlängern
renewal-ended =
    Der Verkauf von „{ $name }“ wurde früher beendet als angekündigt, und es tut uns leid. Plätze, die du nicht verlängert hast, sind nicht mehr für dich reserviert.

    Frag an der Kasse, ob es sie noch für einzelne Termine gibt.
    .subject = Deine Reservierung für { $name } ist beendet
renewal-cancelled =
    „{ $name }“ ist abgesagt, deshalb gibt es nichts zu verlängern. Deine Reservierung ist beendet, und für ihre Plätze hast du nichts bezahlt.
    .subject = { cancelled.subject }
only-lent-left =
    Für diesen Termin kann niemand ein Ticket kaufen, obwohl { $count ->
        [one] ein Platz unverkauft ist
       *[other] { $count } Plätze unverkauft sind
    }: „{ $bundle }“ behält sie bis { $until }.

    { $facts }

    Um sie jetzt einzeln zu verkaufen, gib sie an alle Termine zurück. Für Plätze, die im Paket reserviert oder gesperrt sind, geht das nicht.

    { $link }
    .subject = Nur noch verliehene Plätze frei: { $name }, { $start }
    .button = Veranstaltung öffnen

## One seat on all coming dates of a bundle

all-seat = { $name }: { $place }
all-offered =
    { $sender } möchte dir die Tickets für die kommenden Termine dieses Platzes weitergeben.

    { all-seat }

    Um sie anzunehmen, öffne diesen Link. Melde dich dann mit dieser E-Mail-Adresse an, oder erstelle damit ein Konto:

    { $link }

    Das Angebot gilt 7 Tage. Gib den Link nicht weiter: Er bestätigt, dass diese E-Mail-Adresse dir gehört.
    Wenn du die Tickets nicht möchtest, ignoriere diese E-Mail.
    .subject = Tickets für { $name } warten auf dich
    .button = Tickets annehmen
all-offer-withdrawn =
    Das Angebot dieser Tickets wurde zurückgezogen. Du kannst sie nicht mehr annehmen.

    { all-seat }
    .subject = Das Angebot für { $name } wurde zurückgezogen
all-offer-expired =
    Das Angebot dieser Tickets ist abgelaufen. Du kannst sie nicht mehr annehmen.

    { all-seat }
    .subject = Das Angebot für { $name } ist abgelaufen
all-own-offer-expired =
    { $receiver } hat deine Tickets nicht angenommen, deshalb behältst du sie. Sie haben neue QR-Codes.

    { all-seat }

    { tickets-link }
    .subject = Deine Tickets für { $name } wurden nicht angenommen
    .button = { view-tickets }
all-given =
    Die Tickets, die du angeboten hast, wurden angenommen. Deine QR-Codes dafür gelten nicht mehr.

    { all-seat }

    { tickets-link }
    .subject = Deine Tickets für { $name } wurden weitergegeben
    .button = { view-tickets }
all-received =
    Die angenommenen Tickets gehören jetzt dir. Sie haben neue QR-Codes, frühere gelten nicht mehr.

    { all-seat }

    { tickets-link }
    .subject = Deine Tickets für { $name }
    .button = { view-tickets }
all-new-codes =
    Mehrere deiner Plätze haben neue QR-Codes für die kommenden Termine. Frühere Codes, PDFs und Ausdrucke davon gelten nicht mehr.

    { tickets-link }
    .subject = Neue Codes für deine Tickets für { $name }
    .button = { view-tickets }
all-new-code =
    Deine Tickets für die kommenden Termine haben neue QR-Codes. Frühere Codes, PDFs und Ausdrucke gelten nicht mehr.

    { all-seat }

    { tickets-link }
    .subject = Neue Codes für deine Tickets für { $name }
    .button = { view-tickets }

## Changes of an event. The variable "stays" is one of the first two sentences.

stays-valid = Deine Tickets bleiben gültig.
stays-waiting = Du behältst deinen Platz auf der Warteliste.
postponed = „{ $name }“ ist verschoben und findet nicht am { $before } statt. { $stays } Du bekommst eine weitere E-Mail, sobald der neue Termin feststeht.
    .subject = Verschoben: { $name }, { $before }
changed = Der Veranstalter hat bei { $name } etwas geändert. { $stays } Das sind die aktuellen Angaben:
    .subject = Geändert: { $name }, { $start }
from-organiser = Mitteilung des Veranstalters:
announced = Es gibt Neuigkeiten zu { $name }.
    .subject = Mitteilung: { $name }, { $start }
new-date = „{ $name }“ hat einen neuen Termin. Der bisherige war { $before }. { $stays }
    .subject = Neuer Termin: { $name }, { $start }

## Tickets and transfers

received = Das Ticket gehört jetzt dir. Es hat einen neuen QR-Code, und frühere gelten nicht mehr.
    .subject = Dein Ticket für { $name }
new-code = Dein Ticket hat einen neuen QR-Code. Frühere Codes, PDFs und Ausdrucke gelten nicht mehr.
    .subject = Neuer Code für dein Ticket für { $name }
new-codes = Mehrere deiner Tickets haben neue QR-Codes. Nutze ab jetzt die Tickets in dieser E-Mail: Frühere Codes, PDFs und Ausdrucke der geänderten Tickets gelten nicht mehr.
    .subject = Neue Codes für deine Tickets für { $name }
seats-changed = Deine Plätze haben sich geändert. Nutze ab jetzt die Tickets in dieser E-Mail: Frühere QR-Codes, PDFs und Ausdrucke der geänderten Tickets gelten nicht mehr.
    .subject = Deine neuen Plätze für { $name }
given = Das Ticket, das du angeboten hast, wurde angenommen. Dein QR-Code dafür gilt nicht mehr.
    .subject = Dein Ticket für { $name } wurde weitergegeben
offer-declined = Das Ticket, das du angeboten hast, wird nicht angenommen und bleibt deshalb bei dir. Der neue QR-Code kommt in einer eigenen E-Mail.
    .subject = Dein Ticketangebot für { $name } ist beendet
lost = Der Kauf deines Tickets wurde erstattet oder zurückgebucht, deshalb gilt es nicht mehr. Frag die Person, die es dir geschickt hat.
    .subject = Dein Ticket für { $name } gilt nicht mehr
lost-cancelled = { cancelled } Die Erstattung bekommt, wer dein Ticket gekauft hat.
    .subject = { cancelled.subject }
unnamed-sender = Jemand
unnamed-receiver = Die andere Person
offered =
    { $sender } möchte dir ein Ticket weitergeben.

    { $facts }

    Um es anzunehmen, öffne diesen Link. Melde dich dann mit dieser E-Mail-Adresse an, oder erstelle damit ein Konto:

    { $link }

    Das Angebot gilt 7 Tage. Gib den Link nicht weiter: Er bestätigt, dass diese E-Mail-Adresse dir gehört.
    Wenn du das Ticket nicht möchtest, ignoriere diese E-Mail.
    .subject = Ein Ticket wartet auf dich
    .button = Ticket annehmen
offer-made =
    Du hast { $receiver } ein Ticket oder deinen Platz für eine Saison angeboten. Es gehört dieser Person, sobald sie es annimmt.

    Wenn du das nicht warst, melde dich an und ändere sofort dein Passwort. Damit holst du auch das Ticket zurück:

    { $link }
    .subject = Du hast ein Ticket angeboten
    .button = Dein Konto öffnen
offer-made-by-guest =
    Du hast { $receiver } ein Ticket oder deinen Platz für eine Saison angeboten. Es gehört dieser Person, sobald sie es annimmt. Bis dahin kannst du es zurückholen.

    Wenn du das nicht warst, hole es zurück und erstelle ein Konto. Dann gelten die Links in deinen E-Mails nicht mehr.

    { guest-link }
    .subject = { offer-made.subject }
    .button = { view-tickets }
offer-made-by-link =
    Du hast über den Link in einer E-Mail ein Ticket oder deinen Platz für eine Saison an { $receiver } geschickt. Es gehört dieser Person, sobald sie es annimmt.

    Wenn du das nicht warst, melde dich an und hole es zurück. Dann gilt jener Link nicht mehr:

    { $link }
    .subject = { offer-made.subject }
    .button = { view-tickets }
offer-withdrawn =
    Das Ticketangebot wurde zurückgezogen. Du kannst es nicht mehr annehmen.

    { $facts }
    .subject = Ticketangebot zurückgezogen
offer-expired =
    Das Ticketangebot ist abgelaufen. Du kannst es nicht mehr annehmen.

    { $facts }
    .subject = Ticketangebot abgelaufen
own-offer-expired =
    { $receiver } hat dein Ticket nicht angenommen, deshalb behältst du es. Es hat einen neuen QR-Code.

    { $facts }

    Deine Tickets: { $link }
    .subject = Dein Ticket wurde nicht angenommen
    .button = { view-tickets }

## Waiting lists and queues

seats-held =
    { $count ->
        [one] Ein Ticket ist
       *[other] { $count } Tickets sind
    } für dich reserviert, weil du auf der Warteliste stehst.

    { $facts }
    { total }

    Du kannst bis { $until } kaufen. Danach geht das Angebot an die nächste Person auf der Liste:

    { $link }
    .subject = Tickets für { $name } sind für dich reserviert
    .button = Tickets kaufen
seats-revoked =
    Die Tickets, die für dich reserviert waren, sind nicht mehr verfügbar.
    { $why }

    { $facts }
    .subject = Tickets für { $name } sind nicht mehr für dich reserviert
revoked-cancelled = Die Veranstaltung ist abgesagt.
revoked-off-sale = Der Veranstalter hat sie aus dem Verkauf genommen.
waitlist-ended =
    Die Veranstaltung ist abgesagt, deshalb stehst du nicht mehr auf der Warteliste. Du hast dafür nichts bezahlt.

    { $facts }
    .subject = { cancelled.subject }
# The same code joins a queue and proves an address for a presale.
address-code =
    Mit diesem Code bestätigst du deine E-Mail-Adresse:

    { $code }

    { $name }

    Gib ihn dort ein, wo du ihn angefordert hast, oder öffne diesen Link:

    { $link }

    Der Code bleibt gleich. Damit kannst du auch auf einem anderen Gerät weitermachen. Gib ihn nicht weiter.
    { not-requested }
    .subject = Dein Bestätigungscode
    .button = Bestätigen und weiter

## Accounts

not-requested = Wenn du ihn nicht angefordert hast, ignoriere diese E-Mail.
reset =
    Jemand hat ein neues Passwort für dein Konto angefordert. Wenn du das warst, lege es über diesen Link fest:

    { $link }

    Der Link funktioniert einmal und gilt 30 Minuten. Wenn du das nicht warst, ignoriere diese E-Mail. Dein Passwort bleibt dann gleich.
    .subject = Setze dein Passwort zurück
    .button = Neues Passwort festlegen
confirm-new-email =
    Um die neue E-Mail-Adresse deines Kontos zu bestätigen, melde dich an und öffne diesen Link:

    { $link }

    Der Link funktioniert einmal und gilt einen Tag. { not-requested }
    .subject = Bestätige deine neue E-Mail-Adresse
    .button = { confirm-email.button }
confirm-email =
    Um die E-Mail-Adresse deines Kontos zu bestätigen, öffne innerhalb von 30 Minuten diesen Link:

    { $link }

    Danach sind auch die Tickets in deinem Konto, die du als Gast mit dieser Adresse gekauft hast.

    Der Link gibt Zugang zum Konto. Gib ihn deshalb nicht weiter. { not-requested }
    .subject = Bestätige deine E-Mail-Adresse
    .button = Adresse bestätigen
create-account-link =
    Um ein Konto mit allen Tickets zu erstellen, die du mit dieser Adresse gekauft hast, öffne innerhalb von 30 Minuten diesen Link:

    { $link }

    Gib ihn nicht weiter. { not-requested }
    .subject = Erstelle dein Konto
    .button = Konto erstellen
email-change-asked =
    Jemand möchte die E-Mail-Adresse deines Kontos in { $email } ändern.

    Wenn du das nicht warst, ändere sofort dein Passwort. Jemand anderes kennt es.
    .subject = Deine E-Mail-Adresse soll geändert werden
email-changed =
    Die E-Mail-Adresse deines Kontos wurde geändert.

    Wenn du das nicht warst, öffne diesen Link. Damit stellst du deine Adresse wieder her, legst ein neues Passwort fest und meldest alle anderen ab:

    { $link }

    Der Link funktioniert einmal, bis eine Woche nach der Änderung. Gib ihn nicht weiter. Wenn du es selbst warst, lösche diese E-Mail.
    .subject = Deine E-Mail-Adresse wurde geändert
    .button = Adresse wiederherstellen
account-erased =
    Dein Konto ist gelöscht, mit deinem Namen und dieser E-Mail-Adresse. Die Beträge deiner Bestellungen bleiben in den Büchern der Veranstalter.

    Tickets für kommende Veranstaltungen, die du als Gast gekauft hast, bleiben gültig, und diese Bestellungen behalten deinen Namen und deine Adresse. Ihren Link kannst du im Shop unter „Tickets“ anfordern.

    Du kannst mit dieser Adresse jederzeit ein neues Konto erstellen.
    .subject = Dein Konto ist gelöscht
key-created =
    Für dein Konto wurde der API-Schlüssel { $key } erstellt. Er gilt auch, nachdem du dich abgemeldet hast.

    Wenn du das nicht warst, ändere sofort dein Passwort. Danach gilt keiner deiner API-Schlüssel mehr:

    { $link }
    .subject = Dein Konto hat einen neuen API-Schlüssel
    .button = { offer-made.button }
factor-set =
    Für dein Konto wurde eine neue Authenticator-App eingerichtet. Ab jetzt gelten nur ihre Codes. Deine anderen Geräte wurden abgemeldet, und deine API-Schlüssel gelten nicht mehr.

    Wenn du das nicht warst, kennt jemand dein Passwort. Bitte sofort einen Admin, dein Konto zu sperren.
    .subject = Dein Konto hat einen neuen zweiten Faktor
guest-claimed =
    Für diese Adresse wurde ein Konto angelegt, mit dem Link aus einer E-Mail zu deinen Tickets. Diese Tickets sind jetzt in diesem Konto, und der Link öffnet sie nicht mehr.

    Wenn du das nicht warst, wähle sofort „Passwort vergessen?“ und lege ein neues Passwort fest. Dann hast nur du Zugang:
    { $link }
    .subject = Für deine Tickets wurde ein Konto angelegt
    .button = Anmelden
factor-removed =
    Ein Admin hat den zweiten Faktor deines Kontos entfernt. Melde dich mit deinem Passwort an, und richte einen neuen ein.

    Wenn du nicht darum gebeten hast, ändere sofort dein Passwort, und sage es einem Admin.
    .subject = Dein zweiter Faktor wurde entfernt
access-ended =
    { $why }.

    { $lists }Wenn du das nicht warst, wähle sofort „Passwort vergessen?“ und lege ein neues Passwort fest.

    Wenn jemand deine Tickets gesehen haben könnte, wähle bei jedem „Neuer Code“. Kopien gelten dann nicht mehr.
    .subject = { $why }
password-changed = Dein Passwort wurde geändert
logged-out = Du wurdest überall abgemeldet
ended = Nicht mehr aktiv:
ended-sessions = Anmeldungen auf anderen Geräten ({ $count })
ended-keys = API-Schlüssel ({ $count })
ended-email-change = die Änderung deiner E-Mail-Adresse in { $email }
ended-reset-links = Links für ein neues Passwort
ended-offers = Ticketangebote, die noch nicht angenommen waren ({ $count })
ended-webhook = der Webhook an { $url }, bis du ihn wieder einschaltest
active = Weiterhin aktiv. Entferne alles, das du nicht kennst:
active-invitation = die Einladung eines Knotens unter { $peer }
active-promo = der Aktionscode { $code } für { $name }
active-gate = der Eingang { $gate } von { $name }, an dem andere Konten scannen ({ $count })
active-more = und mehr: Prüfe deine Veranstaltungen

## To organisers

webhook-disabled =
    Dein Webhook { $webhook } war drei Tage lang nicht erreichbar und wurde deshalb ausgeschaltet.

    Die Änderungen seitdem bleiben für begrenzte Zeit gespeichert. Schalte den Webhook wieder ein, sobald seine URL erreichbar ist.
    .subject = Dein Webhook wurde ausgeschaltet
webhook-gone =
    Der Empfänger deines Webhooks { $webhook } hat mit 410 geantwortet: Es gibt ihn nicht mehr. Der Webhook wurde deshalb angehalten.

    Die Änderungen seitdem bleiben für begrenzte Zeit gespeichert. Um sie zu erhalten, schalte den Webhook über die API wieder ein, mit einer neuen URL, falls der Empfänger umgezogen ist. Wenn du den Webhook nicht mehr brauchst, lösche ihn.
    .subject = Dein Webhook wurde angehalten
# The frame of the e-mails below.
incident =
    { $text }

    Bestellung { $order }
    { $facts }

    { incident.button }:

    { $link }
    .subject = { $subject }: { $name }
    .button = Bestellung öffnen
incident-respond = Antworte bei deinem Zahlungsanbieter, bevor dessen Frist abläuft. Gültige Tickets bleiben solange gültig.
incident-refund =
    Eine Erstattung von { $amount } ist nicht angekommen. Stornierte Tickets bleiben ungültig.

    Den Grund zeigt die Bestellung in der Konsole. Dort kannst du noch einmal erstatten oder vermerken, dass du auf anderem Weg gezahlt hast.
    .subject = Eine Erstattung ist fehlgeschlagen
incident-refund-disputed =
    Eine Erstattung von { $amount } ist nicht angekommen, und die Zahlung ist angefochten. Stornierte Tickets bleiben ungültig.

    Warte auf die Entscheidung der Bank, und zahle nicht auf anderem Weg: Sonst fließt das Geld vielleicht doppelt. Danach zeigt die Bestellung in der Konsole, ob noch etwas offen ist.
    .subject = { incident-refund.subject }
incident-refund-settled =
    Eine Erstattung von { $amount } hat auf dein Guthaben gewartet, und derselbe Betrag wurde direkt bei deinem Zahlungsanbieter erstattet. Damit ist die wartende Erstattung erledigt: Sie wird nicht noch einmal gesendet.

    Wenn beide Beträge ankommen sollen, erstatte den Betrag in der Konsole noch einmal.
    .subject = Eine wartende Erstattung ist erledigt
incident-refund-doubled =
    Eine Erstattung von { $amount } hat auf dein Guthaben gewartet, und derselbe Betrag wurde direkt bei deinem Zahlungsanbieter erstattet. Er hat schon beide Aufträge, deshalb fließt das Geld doppelt.

    Wenn damit alles erstattet ist, sind alle Tickets der Bestellung ungültig, und beide Erstattungen sind nötig. Storniere sonst dort eine davon, solange das geht, oder wende dich an die Person, die gekauft hat.
    .subject = Ein Betrag wurde doppelt erstattet
incident-inquiry = Eine Bank hat eine Rückfrage zu einer Zahlung von { $amount }. { incident-respond }
    .subject = Rückfrage einer Bank
incident-closed = Die Bank hat ihre Rückfrage zu { $amount } abgeschlossen. Du musst nichts tun.
    .subject = Eine Rückfrage ist erledigt
incident-disputed = Eine Zahlung von { $amount } ist angefochten, und die Bank hat das Geld eingezogen. Warte auf ihre Entscheidung, bevor du etwas davon zurückzahlst, auch nach einer fehlgeschlagenen Erstattung. { incident-respond }
    .subject = Eine Zahlung ist angefochten
incident-lost = Die Bank hat { $amount } zurückgebucht. Die Tickets der Bestellung sind ungültig, und ihre Plätze sind frei.
    .subject = Eine Zahlung wurde zurückgebucht
incident-won = Du behältst { $amount }. Wenn inzwischen die Veranstaltung abgesagt wurde oder eine Erstattung fehlgeschlagen ist, erstatte den offenen Betrag.
    .subject = Eine Anfechtung wurde abgewiesen

exchange-refused = Deine neuen Tickets gelten, aber wir konnten die alten nicht zurücknehmen. Vielleicht wurden sie inzwischen weitergegeben, benutzt oder zurückgegeben. Deshalb bekommst du für diesen Kauf nichts zurück. Der Veranstalter weiß Bescheid.
    .subject = Tickets nicht umgetauscht: { $name }
incident-exchange = Diese Bestellung ist bezahlt, und für ältere Tickets sollten { $amount } zurückgehen. Sie ließen sich nicht zurücknehmen. Die Konsole zeigt beide Bestellungen: Entscheide, ob du eine erstattest.
    .subject = Ein Umtausch ist fehlgeschlagen
