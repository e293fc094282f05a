## Header and footer

skip = Zum Inhalt springen
nav-main = Hauptmenü
nav-search = Suche
nav-tickets = Tickets
nav-account = Konto
nav-console = Konsole
log-in = Anmelden
log-out = Abmelden
replaces-account = Damit meldest du dich von deinem Konto { $email } ab.
hold-would-end = { $held }. Bezahle zuerst: Wenn du weitermachst, endet diese Reservierung.
log-out-failed = Du bist noch angemeldet, weil der Shop die Abmeldung nicht bestätigt hat. Prüfe deine Verbindung und versuche es noch einmal. Auf einem fremden Gerät kannst du auch die Daten dieser Website im Browser löschen.
log-out-others-failed = Deine anderen Geräte sind vielleicht noch angemeldet. Melde dich an und versuche es noch einmal.
search-label = Veranstaltungen suchen
search-placeholder = Künstler, Team, Spielstätte oder Stadt
suggestions = Vorschläge
suggestion-event = Veranstaltung
suggestion-performer = Mitwirkende
suggestion-venue = Spielstätte
suggestion-city = Stadt
held-label = Für dich reserviert
held-seats = { $count ->
    [one] 1 Platz für { $event } ist für dich reserviert
   *[other] { $count } Plätze für { $event } sind für dich reserviert
}
held-tickets = { $count ->
    [one] 1 Ticket für { $event } ist für dich reserviert
   *[other] { $count } Tickets für { $event } sind für dich reserviert
}
pay-now = Jetzt bezahlen
lost-tickets = Tickets verloren?
site-seller = Verkäufer: { $seller }
site-organiser = Veranstalter: { $name }, { $email }
site-tax-id = Steuernummer: { $id }
site-legal-notice = Impressum
site-terms = AGB
site-privacy = Datenschutz

## Words that many pages use

close = Schließen
answers-check = Prüfe oben die markierten Felder.
standing = Stehplatz
try-again = Erneut versuchen
show-tickets = Meine Tickets anzeigen
all-events = Alle Veranstaltungen
offline = Du bist offline. Deine Tickets funktionieren trotzdem.
unavailable = Diese Seite wurde nicht geladen.
free = Kostenlos
date-day = { $weekday }, { $day }
date-time = { $weekday }, { $day }, { $time }
hours-minutes = { $hours } Std. { $minutes } Min.
days-hours = { $days } Tage { $hours } Std.
date-unknown = Neuer Termin folgt
fee-included = Enthält eine Gebühr von { $amount }
tax-included = Enthält { $taxes }
tax-at-rate = { $amount } Steuer ({ NUMBER($percent, maximumFractionDigits: 4) } %)
wrong-address = Falsche Adresse?
wrong-address-text = Auch wenn die E-Mail dich nicht erreicht, gelten deine Tickets. Sie bleiben in diesem Browser, melde dich also nicht ab. Die Kasse kann sie auch unter deinem Namen finden und ausdrucken.
send-tickets-here = Tickets hierhin schicken
field-email = E-Mail
field-name = Name
field-password = Passwort

## Sales and refunds

sale-opens = Ab { $date }
sale-later = Noch nicht im Verkauf
sale-paused = Verkauf pausiert
sale-closed = Verkauf beendet
sale-over = Schon vorbei
announcement = Mitteilung des Veranstalters
sale-cancelled = Abgesagt
sale-held = Letzte Tickets reserviert
sale-sold-out = Ausverkauft
sale-kept = Plätze zurückgehalten bis { $date }
sale-kept-over = Bald gibt es weitere Tickets
sale-none-now = Gerade nicht im Verkauf
about-kept = Einige Plätze sind für Tickets zurückgehalten, die für mehrere Termine gelten. Was bis { $date } nicht verkauft ist, kommt danach hier in den Verkauf.
kept-buy = { $name } kaufen
sale-few = Noch { $count }
sale-tier-left = Noch { $count } zu { $price }, danach { $next }
refunds-staff = Erstattungen gibt es beim Veranstalter. Bei einer Absage bekommst du dein Geld zurück.
refunds-nobody = Keine Erstattung, außer bei einer Absage.
bundle-same-seat = Du zahlst einmal und hast an allen Terminen denselben Platz.
bundle-same-area = Du zahlst einmal und bekommst für jeden Termin ein Ticket.
bundle-share = Wird ein Termin abgesagt, bekommst du seinen Anteil am Preis zurück.
bundle-share-due = { $count ->
    [one] 1 der { $all } Termine ist abgesagt. Du zahlst den vollen Preis, und wir erstatten danach den Anteil dieses Termins.
   *[other] { $count } der { $all } Termine sind abgesagt. Du zahlst den vollen Preis, und wir erstatten danach ihre Anteile.
}
bundle-cancelled = Du bekommst den Anteil der Termine zurück, die noch nicht begonnen hatten. Tickets für frühere Termine bleiben gültig.
bundle-refunds-staff = Für andere Erstattungen wende dich an den Veranstalter.
bundle-refunds-nobody = Andere Erstattungen gibt es nicht.
refunds-over = Die Frist für Erstattungen ist vorbei. Bei einer Absage bekommst du dein Geld zurück.
refunds-before = { $hours ->
    [0] zum Einlass
    [one] 1 Stunde vor Beginn
   *[other] { $hours } Stunden vor Beginn
}
reentry-daily = Gilt an jedem Tag. Wenn du am selben Tag wiederkommen willst, lass dein Ticket beim Gehen scannen.
reentry-out_then_in = Wenn du wiederkommen willst, lass dein Ticket beim Gehen scannen.
reentry-times = { $times ->
    [one] Ein Ticket gilt für einen Eintritt.
   *[other] Ein Ticket gilt für { $times } Eintritte.
}
refunds-full = Volle Erstattung bis { $until }.
refunds-part = Erstattung bis { $until }, mit einem Abzug von { $kept }.
refunds-share = { $percent } % des Preises
refunds-fixed = { $amount } pro Ticket

## Failed requests, by the code of the problem. Each says what to do next.

retrying = Das dauert länger als sonst. Wir versuchen es weiter …
error-network = Keine Verbindung. Prüfe dein Netz und versuche es noch einmal.
error-unreadable = Wir konnten die Antwort nicht lesen. Lade die Seite neu.
error-unavailable = Der Shop antwortet nicht. Versuche es gleich noch einmal.
error-no_quorum = Ein Teil unseres Systems ist ausgefallen. Versuche es gleich noch einmal. Nichts wird doppelt gebucht oder berechnet.
error-overloaded = Gerade ist sehr viel los. Versuche es gleich noch einmal. Nichts wird doppelt gebucht oder berechnet.
error-not_ready = Der Shop startet gerade. Versuche es gleich noch einmal.
error-restoring = Der Shop wird gerade gewartet. Versuche es in ein paar Minuten noch einmal.
error-upgrading = Der Shop wird gerade aktualisiert. Versuche es in ein paar Minuten noch einmal.
error-request_timeout = Deine Verbindung ist gerade zu langsam. Versuche es noch einmal.
error-interrupted = Die Verbindung ist abgebrochen. Vielleicht hat es trotzdem geklappt. Prüfe dein Netz und versuche es noch einmal. Nichts wird doppelt gebucht oder bezahlt.
error-outcome_unknown = Wir konnten deine Anfrage nicht bestätigen. Versuche es noch einmal. Nichts wird doppelt gebucht oder bezahlt.
error-internal = Bei uns ist etwas schiefgegangen. Sieh in deinen Tickets nach, bevor du es noch einmal versuchst.
error-other = Das hat nicht geklappt. Lade die Seite neu und versuche es erneut.
error-rate_limited = Zu viele Anfragen. Warte eine Minute und versuche es noch einmal.
error-wait = Gerade gibt es zu viele Anfragen.
error-wait-seconds = Versuche es in { $seconds } Sekunden noch einmal.
error-wait-minutes = Versuche es in { $minutes } Minuten noch einmal.
error-wait-hours = Versuche es in { $hours } Stunden noch einmal.
error-wait-network = Wenn du in einem geteilten WLAN bist, versuche es mit mobilen Daten.
error-too_soon = Das ging zu schnell. Warte ein paar Sekunden und versuche es noch einmal.
error-quota_exceeded = Das hast du zu oft gemacht. Versuche es später noch einmal.
error-bad_credentials = E-Mail oder Passwort stimmt nicht. Versuche es noch einmal oder fordere ein neues Passwort an.
error-account_suspended = Dieses Konto ist gesperrt. Wende dich an den Veranstalter.
error-email_taken = Mit dieser E-Mail gibt es schon ein Konto. Melde dich damit an. Wenn du es nicht angelegt hast, wähle dort „Passwort vergessen?“.
error-email_unconfirmed = Bestätige zuerst deine E-Mail-Adresse. Den Link kannst du in deinem Konto anfordern.
error-unauthenticated = Melde dich an, um fortzufahren.
error-forbidden = Dieses Konto darf das nicht. Melde dich mit einem anderen an.
error-not_found = Das haben wir nicht gefunden. Prüfe den Link und ob du das richtige Konto verwendest.
error-link_expired = Dieser Link ist abgelaufen oder wurde schon benutzt. Fordere einen neuen an.
error-link_expired-other_account = Dieser Link gehört zu einem anderen Konto. Melde dich mit diesem Konto an.
error-event_archived = Diese Veranstaltung ist vorbei. An den Tickets lässt sich nichts mehr ändern. Bei Fragen hilft der Veranstalter.
error-archive_unavailable = Wir können die Daten dieser vergangenen Veranstaltung gerade nicht lesen. Versuche es später noch einmal.
error-limit = Pro Person gibt es höchstens { $limit } Tickets, und du hast schon { $have }. Auch Tickets in deinen anderen Konten können zählen.
error-limit-first = Pro Person gibt es höchstens { $limit } Tickets. Wähle weniger.
invalid-query = Danach können wir nicht suchen. Kürze den Text oder entferne einen Filter.
invalid-email = Gib eine E-Mail-Adresse wie ada@example.com ein.
invalid-any = Eine Eingabe ist ungültig. Prüfe sie und versuche es erneut.
invalid-any-empty = Ein Feld ist leer. Fülle es aus.
invalid-any-control_character = Der Text enthält ein Zeichen, das sich nicht anzeigen lässt. Tippe ihn neu, statt ihn einzufügen.
invalid-any-direction_character = { invalid-any-control_character }
invalid-any-too_long = { $limits ->
    [known] Verwende höchstens { $most } Zeichen.
   *[unknown] Der Text ist zu lang. Kürze ihn.
}
invalid-any-too_many = { $limits ->
    [known] Wähle höchstens { $most }.
   *[unknown] Das sind zu viele. Wähle weniger.
}
invalid-any-out_of_range = { $limits ->
    [known] Gib eine Zahl von { $least } bis { $most } ein.
    [least] Gib mindestens { $least } ein.
   *[unknown] Das ist zu wenig oder zu viel. Gib einen anderen Wert ein.
}
address-meant = Meinst du { $meant }?
address-incomplete = Diese Adresse sieht unvollständig aus. Prüfe sie.
address-correct = Ja, korrigieren
address-keep = { $typed } behalten
invalid-password-too_common = Dieses Passwort ist zu leicht zu erraten. Nimm zum Beispiel drei Wörter, die nichts miteinander zu tun haben.
invalid-password-out_of_range = Verwende 8 bis 128 Zeichen.

## Home and search

row-popular = Jetzt im Verkauf
row-weekend = Dieses Wochenende
row-soon = Bald im Verkauf
row-upcoming = Alle Veranstaltungen
see-all = Alle
more-dates = { $count ->
    [one] und 1 weiterer Termin
   *[other] und { $count } weitere Termine
}
count-dates = { $count ->
    [one] 1 Termin
   *[other] { $count } Termine
}
date-note = Dieser Termin: { $note }
date-sold-out = Dieser Termin ist ausverkauft
show-more = Mehr anzeigen
get-tickets = Tickets kaufen
choose-tickets = Tickets wählen
price-from = ab { $price }
price-up-to = bis zu { $price }
today-at = Heute, { $time }
rescheduled = verlegt
filters = Filter
when-tonight = Heute Abend
when-weekend = Dieses Wochenende
when-dates = Datum wählen
dates-from = Von
dates-to = Bis
all-cities = Alle Städte
category-concert = Konzerte
category-theatre = Theater
category-classical = Klassik
category-sport = Sport
category-conference = Konferenzen
category-club = Clubs
quoted = „{ $text }“
events-shown = { $count ->
    [one] 1 Veranstaltung
   *[other] { $count } Veranstaltungen
}
partial-match = Keine Veranstaltung passt zu allen Wörtern. Diese passen zu einigen.
nothing-for = Nichts zu „{ $text }“.
nothing-found = Nichts im Programm.
check-spelling = Prüfe die Schreibweise oder suche nach Künstler, Team, Spielstätte oder Stadt.
remove-filters = Filter entfernen
nothing-on-sale = Gerade gibt es keine Tickets.
come-back = Neue Veranstaltungen erscheinen hier, sobald sie angekündigt sind.
add-to-calendar = In den Kalender

error-wrong_state-accompanies = Ein anderes Ticket deiner Bestellung gilt nur zusammen mit diesem. Gib zuerst das andere zurück.
error-wrong_state-disputed = Die Zahlung ist angefochten. Bis deine Bank entscheidet, kannst du das Ticket weder zurückgeben noch weitergeben.
error-wrong_state-used = Dieses Ticket wurde schon am Einlass gescannt.
error-wrong_state-void = Dieses Ticket wurde erstattet oder storniert.
error-wrong_state-transferred = Dieses Ticket gehört jetzt jemand anderem.
error-wrong_state-offered = Du hast dieses Ticket jemandem angeboten. Zieh das Angebot zuerst zurück.
error-wrong_state-event_cancelled = Diese Veranstaltung ist abgesagt.

error-wrong_state-exchanges_closed = Diese Tickets lassen sich nicht mehr umtauschen. Sie bleiben gültig.
error-wrong_state-exchange_pending = Dein letzter Umtausch ist noch nicht fertig. Versuche es gleich noch einmal.
sale-presale = Presale mit Code
exchange-until = Du kannst bis { $date } Plätze wechseln oder Tickets umtauschen.
exchange-open = Du kannst Plätze wechseln oder Tickets umtauschen.
exchange-standing-until = Du kannst bis { $date } Tickets umtauschen.
exchange-standing-open = Du kannst Tickets umtauschen.
exchange-deduction = Für einen anderen Termin oder eine andere Preiskategorie gilt ein Abzug von { $amount } pro Ticket.
error-wrong_state-too_many_exchanges = Diese Tickets lassen sich online nicht noch einmal umtauschen. Frag an der Kasse.
error-wrong_state-too_many_seat_changes = Die Plätze dieser Bestellung lassen sich online nicht noch einmal wechseln. Frag an der Kasse.
error-wrong_state-worth_changed = Ein Teil deiner alten Bestellung wurde gerade erstattet, daher haben sich die Beträge geändert. Bitte wähle deine Tickets noch einmal.
error-wrong_state-bundle_not_ready = Diese Tickets sind noch nicht im Verkauf. Bitte versuch es gleich noch einmal.
error-wrong_state-bundle_ticket = Mit einem Ticket für mehrere Termine geht das nicht. Frag an der Kasse.
error-wrong_state-tickets_pending = Die Tickets für einige Termine sind noch nicht fertig. Versuche es gleich noch einmal.
error-wrong_state-from_bundle = Dieses Ticket wurde zusammen mit anderen Terminen gekauft, daher geht das nicht. Frag an der Kasse.
error-wrong_state-seats_lent = Diese Plätze sind für Tickets reserviert, die für mehrere Termine gelten.
error-wrong_state-payment_too_old = Die Zahlung ist zu alt, um online zu erstatten oder umzutauschen. Frag an der Kasse.
error-wrong_state-imported = In unserem früheren Ticketshop gekauft, daher kannst du es hier nicht zurückgeben oder umtauschen. Bitte den Veranstalter um eine Erstattung und kaufe ein neues Ticket, wenn du ein anderes möchtest.
exchange-refused = Diese Tickets lassen sich online nicht umtauschen. Frag an der Kasse.
exchange-refused-from_bundle = Dieses Ticket wurde zusammen mit anderen Terminen gekauft. Du kannst es nicht umtauschen oder zurückgeben.
exchange-refused-accompanies = Ein Ticket, das nur mit einem anderen gilt, etwa für eine Begleitung, musst du mit umtauschen.
exchange-refused-void = Ein Ticket wurde schon umgetauscht, erstattet oder storniert.
exchange-refused-in_person = Tickets von der Kasse lassen sich nur dort umtauschen.
exchange-refused-not_buyer = Ein anderes Konto hat diese Tickets gekauft. Frag für einen Umtausch an der Kasse.
exchange-refused-disputed = Die Zahlung ist angefochten. Du kannst diese Tickets erst umtauschen, wenn deine Bank entschieden hat.
exchange-stop = Umtausch abbrechen

## Promo codes

code = Aktionscode
code-add = Code eingeben
code-use = Code verwenden
code-remove = Code entfernen
code-checking = Der Code wird geprüft …
code-waiting = Aus deinem Netz kamen zu viele Versuche. Lass die Seite offen: Sie wartet und versucht es von selbst wieder. Das kann einige Minuten dauern. { error-wait-network }
code-stop = Nicht mehr warten
code-applied = Der Code { $code } ist aktiv.
code-percent = Die Preise enthalten { $percent } % Rabatt.
code-amount = Er zieht { $amount } von der Summe ab.
code-allocation = Du wählst aus den Tickets, die dafür zurückgelegt sind.
code-none-free = Alle dafür zurückgelegten Tickets sind gerade vergeben.
code-from = Dein Link gilt ab { $date }.
code-held = Du hast mit diesem Code Tickets reserviert. Bezahle sie, oder gib sie frei.
error-promo_refused-link_required = Dieser Code gilt nur mit deinem persönlichen Link. Öffne den Link, oder füge ihn hier ein.
error-promo_refused-link_invalid = Dieser Link ist unvollständig. Kopiere ihn ganz, und füge ihn hier ein.
error-promo_refused = Dieser Code ist unbekannt oder gilt gerade nicht. Prüfe oder entferne ihn.
error-promo_refused-expired = Dieser Code ist abgelaufen. Entferne ihn, oder nimm einen anderen.
error-promo_refused-used_up = Dieser Code ist aufgebraucht. Entferne ihn, oder nimm einen anderen.
error-promo_refused-already_used = Du hast diesen Code schon benutzt. Entferne ihn, oder nimm einen anderen.
presale-needs-code = Vor dem Verkaufsstart gilt nur ein Presale-Code.
