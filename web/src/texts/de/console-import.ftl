### A house moves in: sold tickets and subscribers from another ticket system.

## A list and its columns

c-list-reading = Die Datei wird geprüft …
c-list-unreadable = Die Datei lässt sich nicht öffnen. Wähle sie noch einmal.
c-list-lacks = Wähle unter „Spalten zuordnen“ die Spalte für: { $fields }.
c-list-assign = Spalten zuordnen
c-list-column = Spalte { $number }
c-list-no-column = Keine Spalte
c-list-by-heading = Nach der Überschrift
c-list-order = Bestellung { $order }
c-list-first = Die Liste zeigt nur { $count } davon.
c-list-field-order = Bestellnummer
c-list-field-position = Position in der Bestellung
c-list-field-status = Status
c-list-field-price = Gezahlter Preis
c-list-field-currency = Währung
c-list-field-quantity = Anzahl
c-list-field-code = Ticketcode
c-list-field-old_code_hash = Hash eines älteren Codes
c-list-field-email = E-Mail-Adresse
c-list-field-buyer = Gekauft von
c-list-field-name = Name
c-list-field-first_name = Vorname
c-list-field-holder = Gehört jetzt
c-list-field-language = Sprache
c-list-field-product = Produkt
c-list-field-variation = Variante
c-list-field-ticket_type = Ticketart
c-list-field-section = Block oder Bereich
c-list-field-row = Reihe
c-list-field-seat = Platz
c-list-field-add_on = Zusatz zu Position
c-list-field-blocked = Gesperrt

## Sold tickets

c-takeover-import = Verkaufte Tickets importieren
c-takeover-import-text = Wähle eine .xlsx- oder CSV-Datei aus deinem alten Ticketsystem, mit den verkauften Tickets. Vor dem Import siehst du, was passieren würde. Niemand bekommt eine E-Mail, und die alten Codes gelten am Einlass. Bis zum Umzug kannst du das mit einer neueren Datei wiederholen.
c-takeover-one-event = Alle Zeilen gehören hierher
c-takeover-rows = { $name } ({ $count ->
    [one] 1 Zeile
   *[other] { $count } Zeilen
})
c-takeover-no-product = Kein Produkt
c-takeover-nobody = Kein Einlass
c-takeover-find-event = In der Datei suchen
c-takeover-in-file = In der Datei: { $event }
c-takeover-open = { $count ->
    [one] 1 Frage ist offen.
   *[other] { $count } Fragen sind offen.
} Beantworte sie, um den Probelauf zu sehen.
c-takeover-choose = Wähle eine Antwort.
c-takeover-ask-event_value = Diese Veranstaltung in der Datei
c-takeover-ask-confirm_start = Diese Tickets gelten für diese Veranstaltung
c-takeover-ask-headings = Was bedeuten diese Spalten?
c-takeover-ask-statuses = Was bedeutet jeder Status?
c-takeover-ask-products = Wo gewähren diese Produkte Einlass?
c-takeover-ask-quantity_for = Eine Anzahl gilt für
c-takeover-ask-price = Preis je Ticket
c-takeover-ask-price_for = Ein Preis gilt für
c-takeover-ignore = Ignorieren
c-takeover-any-value = { $heading }: ausgefüllt
c-takeover-no-value = { $heading }: leer
c-takeover-statuses-paid = Bezahlt: gültig
c-takeover-statuses-checked_in = Ist eingelassen
c-takeover-statuses-checked_out = War da und ist gegangen
c-takeover-statuses-pays_later = Zahlt später: gültig
c-takeover-statuses-pending = Unbezahlt: nur reserviert
c-takeover-statuses-cancelled = Storniert oder erstattet
c-takeover-quantity_for-row = ihre Zeile: so viele Tickets
c-takeover-quantity_for-order = die Bestellung: ein Ticket je Zeile
c-takeover-price_for-each = jedes Ticket
c-takeover-price_for-all = alle Tickets zusammen
c-takeover-unpaid = Tickets für { $amount } sind gültig, aber noch nicht bezahlt. Bei einer Absage schuldest du dafür nichts, bis ein Import sie als bezahlt zeigt.
c-takeover-dry-run = Das ist ein Probelauf. Noch wurde nichts importiert.
c-takeover-added = Neue Tickets
c-takeover-added-note = { $orders ->
    [one] 1 Bestellung
   *[other] { $orders } Bestellungen
}, { $paid } bezahlt
c-takeover-changed = Geändert
c-takeover-unchanged = { $count } unverändert
c-takeover-voided = Storniert
c-takeover-reserved = Reserviert
c-takeover-pending = für unbezahlte Bestellungen
c-takeover-released = { $count } freigegeben
c-takeover-skipped = Ausgelassen: { $count }
c-takeover-warnings = Hinweise: { $count }
c-takeover-changes = Änderungen: { $count }
c-takeover-remembered = Die Antworten und Spalten stammen aus dem letzten Import dieser Veranstaltung. Sie lassen sich ändern.
c-takeover-missing = Früher importiert, aber nicht in dieser Datei: { $count }
c-takeover-missing-text = Vielleicht wurden sie im alten System storniert. Sie bleiben gültig, wenn du sie nicht stornierst.
c-takeover-missing-ticket = Bestellung { $order }, Position { $position }: { $place }
c-takeover-missing-pending = Bestellung { $order }, nicht bezahlt: { $place }
c-takeover-void = Stornieren, was in der Datei fehlt ({ $count })
c-takeover-void-text = Nur wenn die Datei alle Bestellungen dieser Veranstaltung enthält. Die Plätze gehen in den Verkauf. Niemand bekommt Geld oder eine E-Mail.
c-takeover-changed-meanwhile = Die Tickets haben sich seit dem Probelauf geändert. Prüfe die neuen Zahlen und importiere noch einmal.
c-takeover-send = Importieren
c-takeover-importing = Der Import läuft … Falls er abbricht, importiere die Datei noch einmal. Nichts wird verdoppelt.
c-takeover-done = Die Datei ist importiert.
c-takeover-mail-title = Neue Tickets per E-Mail
c-takeover-mail-text = Das ist freiwillig, denn die alten Codes gelten. Erledige es nach dem letzten Import.
c-takeover-mail = Allen ihre Tickets senden
c-takeover-mail-confirm = { $count ->
    [one] 1 Person bekommt ihre importierten Tickets
   *[other] { $count } Personen bekommen ihre importierten Tickets
} per E-Mail, auch wenn sie schon einmal gesendet wurden. Das lässt sich nicht rückgängig machen.
c-takeover-mail-send = { $count ->
    [one] An 1 Person senden
   *[other] An { $count } Personen senden
}
c-takeover-mailed = Die Tickets sind unterwegs an { $count ->
    [one] 1 Person
   *[other] { $count } Personen
}.
c-takeover-unreachable = Ohne E-Mail-Adresse: { $count }. Ihre alten Tickets gelten.

## An imported order

c-payment-imported = Importiert
c-old-order = Alte Bestellung { $number }
c-refund-imported = Das wurde im alten System bezahlt. Die Erstattung von { $amount } wird sofort vermerkt: Zahle sie im alten System. { $count ->
    [one] Das Ticket wird
   *[other] Die { $count } Tickets werden
} ungültig.
c-refund-part-imported = Die Erstattung von bis zu { $amount } wird sofort vermerkt: Zahle sie im alten System. Kein Ticket wird dadurch ungültig.
c-refund-in-old-system = Im alten System erstattet
c-voided-by-import = Durch einen Import storniert
c-reason-cancelled-there = Im alten System storniert
c-hand-back-imported = Importierte Bestellungen werden nicht automatisch erstattet. Du schuldest { $amount }: Zahle sie im alten System.
c-paid-there = Ich habe { $amount } im alten System gezahlt
c-no-exchange-imported = Importierte Tickets lassen sich nicht gegen einen anderen Termin oder eine andere Preisstufe tauschen. Erstatte sie und verkaufe neue.
c-error-wrong_state-imported = { c-no-exchange-imported }

## Imported money

c-imported-title = Aus dem alten System importiert
c-imported-text = Diese Tickets zählen als verkauft. Ihr Geld steckt in keiner anderen Summe und nicht in den Einnahmen.
c-imported-paid = Dort bezahlt
c-imported-refunded = Dort erstattet
c-imported-owed = Offen
c-imported-settle = Alle importierten Erstattungen als gezahlt vermerken
c-imported-settle-text = Tu das, sobald du { $amount } im alten System zurückgezahlt hast. Dabei fließt kein Geld, und es lässt sich nicht rückgängig machen.
c-imported-settle-send = Als gezahlt vermerken
c-back-imported = { $amount } wurden im alten System bezahlt. Du schuldest sie dann und musst sie dort zurückzahlen.

## Subscribers

c-renew-source = Abonnements
c-renew-list = Liste
c-renew-list-text = Wähle eine .xlsx- oder CSV-Datei mit Name, E-Mail-Adresse, Block, Reihe und Platz jeder Person. Alle bekommen eine Reservierung und eine E-Mail mit einem Link zum Bezahlen. Erledige das vor dem Verkaufsstart. Wenn du es wiederholst, bekommt niemand eine zweite Reservierung oder E-Mail.
c-renewal-listed = Verlängerung aus einer Liste
