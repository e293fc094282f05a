## The next step

choose-seats = Plätze wählen
join-queue = In die Warteschlange
about-queue = Viele wollen diese Tickets, deshalb geht es der Reihe nach.
opens-in = Verkauf in { $time }
opens-in-days = Verkauf in { $days } Tagen
opens-at = Der Verkauf beginnt am { $date }.
next-published = Der Verkaufsstart steht noch nicht fest. Schau später wieder vorbei.
next-paused = Bleib auf dieser Seite. Sie zeigt an, wenn der Verkauf weitergeht.
next-closed = Tickets, die du schon hast, bleiben gültig.
next-single-dates = Für einzelne Termine gibt es vielleicht noch Tickets.
next-over = Sieh nach, was als Nächstes kommt.
next-cancelled = Wenn du online bezahlt hast, bekommst du dein Geld automatisch zurück. Wenn du an der Kasse bezahlt hast, bekommst du es dort.
moved-from = Verlegt vom { $date }. Tickets bleiben gültig.
moved-open = Verschoben vom { $date }. Tickets bleiben gültig. Wer eines hat, bekommt den neuen Termin per E-Mail.
types-offered = Ermäßigungen: { $types }. Du wählst sie beim Bezahlen.
type-off = { $percent } % günstiger
no-such-event = Diese Veranstaltung finden wir nicht.
manage-event = Veranstaltung verwalten

## Facts

choose-date = Termin wählen
dates-earlier = Frühere Termine
dates-later = Spätere Termine
date-available = Tickets verfügbar
bundle-offers = Dieser Termin ist auch Teil von
bundle-included = Enthaltene Termine
sale-until = Bis { $date }
good-to-know = Gut zu wissen
fact-performers = Mit
fact-doors = Einlass
fact-dates = Wann
fact-sale = Verkauf
fact-starts = Beginn
fact-ends = Ende
fact-reentry = Wiedereinlass
fact-venue = Ort
fact-age = Alter
fact-limit = Limit
fact-refunds = Erstattung
fact-transfer = Weitergabe
fact-organiser = Veranstalter
about-time = etwa { $time }
min-age = ab { $age } Jahren
per-person = { $count ->
    [one] 1 Ticket pro Person
   *[other] { $count } Tickets pro Person
}
transfer-free = Die Weitergabe an Freunde ist kostenlos.
transfer-until = Die Weitergabe an Freunde ist bis { $date } kostenlos möglich.
transfer-dates = Du kannst einzelne oder alle Termine weitergeben, soweit die Termine es erlauben.
transfer-never = Tickets können nicht weitergegeben werden.

## Dynamic prices

price-range = Kann zwischen { $floor } und { $ceiling } steigen und fallen
price-range-tiers = Ändert sich in Stufen zwischen { $floor } und { $ceiling }
price-moves = Dieser Preis folgt der Nachfrage
price-moves-tiers = Dieser Preis ändert sich in Stufen
price-promise = Er kann zwischen { $floor } und { $ceiling } steigen und fallen und ist für alle gleich. Sobald du Tickets reservierst, steht dein Preis fest.
price-promise-tiers = Er bleibt zwischen { $floor } und { $ceiling } und ist für alle gleich. Sobald du Tickets reservierst, steht dein Preis fest.
price-ceiling = Nie über { $price }
price-floor = Nie unter { $price }
price-now = Jetzt
price-since = { $count ->
    [one] Er lag bei { $first } und hat sich am { $date } geändert.
   *[other] Er lag bei { $first } und hat sich seit { $date } { $count }-mal geändert.
}
price-unmoved = Bisher hat er sich nicht geändert.
price-corrected = { $level }: Der Veranstalter hat den Preis am { $date } von { $from } auf { $to } korrigiert.
price-reason = Grund: { $reason }
tier-number = Stufe { $number }
tier-places = Endet nach { $count } { $count ->
    [one] Ticket
   *[other] Tickets
}
tier-until = Bis { $date }
tier-places-until = { tier-places }, gilt längstens bis { $date }
tier-no-date = zu einem noch offenen Termin
tier-last = Bis zum Verkaufsende
tier-current = Aktueller Preis
tier-current-left = Aktueller Preis, noch { $count }
tier-past = Beendet

fact-exchange = Umtausch
presale-from = Mit einem Presale-Code kannst du ab { $date } kaufen.
presale-now = Der Presale läuft. Mit einem Code kannst du schon jetzt kaufen.
presale-buy = Im Presale kaufen
exchanging = { $count ->
        [one] Du tauschst dein Ticket vom { $date } um. Wähle das neue.
       *[other] Du tauschst deine { $count } Tickets vom { $date } um. Wähle die neuen.
    }
