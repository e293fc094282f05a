# Ids start with "c-", which keeps them apart from those of the shop.

## Tabs

c-tab-overview = Übersicht
c-tab-seats = Plätze
c-tab-orders = Bestellungen
c-tab-sell = Kasse
c-tab-codes = Codes
c-tab-queue = Warteschlange
c-tab-door = Einlass
c-tab-settings = Einstellungen
c-in-shop = Im Shop ansehen
c-no-event = Veranstaltung nicht gefunden
c-no-event-text = Prüfe den Link, oder wähle sie unter Veranstaltungen.

## Overview

c-gross = Brutto
c-refunded = Erstattet
c-net = Einnahmen
c-tax = Davon Steuer
c-booking_fee = Davon Gebühr
c-sold-note = von { $capacity }{ $held ->
    [0] {""}
    [one] , 1 reserviert
   *[other] , { $held } reserviert
}{ $lent ->
    [0] {""}
   *[other] , { $lent } verliehen
}{ $waiting ->
    [0] {""}
    [one] , 1 wartet
   *[other] , { $waiting } warten
}
c-after-discounts = nach { $amount } Rabatt
c-charged-back = und { $amount } durch Anfechtungen verloren
c-disputed = { $amount } angefochten
c-with-tax = enthält { $amount } Steuer
c-settlement = Abrechnung
c-settlement-fee = Der Künstleranteil sind die Einnahmen ohne die Buchungsgebühr.
c-settlement-debts = Was du Käufern schuldest, ist nicht verdient. Eine ausgebuchte Schuld bleibt beim Haus.
c-settlement-debts-fee = Die Tabellen unten zählen alles Geld, das du noch hast. Ihre Gebühr enthält deshalb auch die Gebühr in diesen Schulden.
c-settlement-owed = Offene Erstattungen
c-settlement-written-off = Ausgebucht
c-settlement-shares = Die Anteile aus Paketen sind deren Einnahmen für diesen Termin, ohne ihre Gebühr. Sie zählen nicht zu den Einnahmen oben.
c-artist-share = Künstleranteil
c-subscriber-shares = Anteile aus Paketen
c-with-subscribers = Summe mit Paketen
c-shares-failed = Die Anteile aus Paketen konnten nicht geladen werden.
c-refund-progress = { $done } von { $orders } Bestellungen sind erledigt. { $pending } laufen noch, { $failed } muss dein Team auszahlen.
c-hand-back-cash = Bargeld wird nicht automatisch erstattet. Dein Team gibt an der Kasse insgesamt { $amount } zurück.
c-hand-back-terminal = Zahlungen per Terminal werden nicht automatisch erstattet. Dein Team erstattet dort insgesamt { $amount }.
c-no-sales = Noch keine Bestellungen. Teile diesen Link:
c-open-order = Öffnen ({ $number })
c-daily = Einnahmen pro Tag
c-by-level = Preisstufe
c-by-type = Ticketart
c-by-payment = Zahlung
c-by-rate = Steuersatz
c-rate = { NUMBER($percent, maximumFractionDigits: 4) } %
c-by-seller = Kasse
c-by-day = Tag
c-payment-online = Online
c-payment-cash = Bar
c-payment-terminal = Terminal
c-payment-bundle = Paket
c-payment-free = Freikarte

## Seats

c-tool = Was Ziehen bewirkt
c-tool-move = Plan bewegen
c-tool-rectangle = Bereich auswählen
c-by-number = Nach Reihe und Nummer auswählen
c-seats-example = Etwa 1-4, 9. Wenn leer, die ganze Reihe.
c-seats-unknown = Kein solcher Platz: { $seats }.
c-seats-taken = Schon vergeben: { $seats }.
c-seats-taken-many = { $count } dieser Plätze sind schon vergeben.
c-seats-rest-selected = Die anderen sind ausgewählt.
c-select = Auswählen
c-selected = { $count ->
    [0] Keine Plätze
    [one] 1 Platz
   *[other] { $count } Plätze
} ausgewählt
c-select-text = Ziehe über Plätze, oder klicke sie an. Dann kannst du sie sperren oder für einen Code zurücklegen. Solche Plätze werden zu kleinen Quadraten.
c-clear = Auswahl aufheben
c-block = { $count ->
    [one] 1 Platz
   *[other] { $count } Plätze
} sperren
c-unblock = { $count ->
    [one] 1 Platz
   *[other] { $count } Plätze
} freigeben
c-allocate = { $count ->
    [one] 1 Platz
   *[other] { $count } Plätze
} zurücklegen
c-release = { $count } aus „{ $name }“ wieder verkaufen
c-all-rows = Alle Reihen
c-allocation-name = Für wen
c-allocation-text = Etwa „Presse“. Erstelle dann unter Codes einen Code, der sie freischaltet.
c-areas = Stehplätze
c-areas-text = Neue Plätze gehen zuerst an die Warteliste.
c-area = Bereich
c-available = Frei
c-resize = Kapazität ändern
c-resize-text = Insgesamt, mit den verkauften.
c-set-aside = Zurücklegen
c-waiting = Warteliste
c-waiting-text = { $waiting ->
    [0] Fans können sich eintragen, wenn alles ausverkauft ist.
    [one] 1 Person steht auf der Liste.
   *[other] { $waiting } Personen stehen auf der Liste.
}
c-nobody-waits = Niemand wartet.
c-offered = Angeboten bis { $date }
c-position = Nummer { $position }
c-remove-waiting = Von der Warteliste entfernen
c-remove-waiting-text = { $name } verliert den Platz auf der Liste. Angebotene Tickets gehen an die Nächsten oder zurück in den Verkauf.

## Orders

c-find-order = Bestellung finden
c-find-order-text = Name, E-Mail, Nummer oder Platz
c-all-orders = Alle Bestellungen
c-export-orders = Bestellungen als Tabelle
c-export-tickets = Tickets als Tabelle
c-orders-found = { $count ->
    [one] 1 Bestellung
   *[other] { $count } Bestellungen
}
c-no-match = Keine Bestellung passt. Versuche einen Teil des Namens oder der Adresse.
c-no-orders = Noch keine Bestellungen.
c-no-name = Ohne Namen
c-number = Nr.
c-total = Summe
c-amount = Betrag
c-order = Bestellung { $receipt }
c-order-confirmed = Bezahlt
c-order-partially_refunded = Teilweise erstattet
c-order-refund_owed = Erstattung offen
c-order-refunded = Erstattet
c-order-refund_written_off = Erstattung ausgebucht
c-order-capture_failed = Zahlung nicht eingezogen
c-order-charged_back = Zurückgebucht
c-order-awaiting_payment = Zahlung ausstehend
c-order-failed = Zahlung fehlgeschlagen
c-erase-guest = Käuferdaten löschen
c-erase-guest-text = Das löscht Name und E-Mail-Adresse eines Gasts, auch aus seinen anderen abgeschlossenen Bestellungen. Die Beträge bleiben. Es lässt sich nicht rückgängig machen.
c-erase-guest-erasure_refused = Dieser Gast hat Tickets für eine kommende Veranstaltung, reservierte Plätze oder eine offene Erstattung. Versuche es danach noch einmal.
c-erase-guest-wrong_state = Diese Person hat ein Konto. Bitte sie, es auf ihrer Kontoseite zu löschen.
c-resend = E-Mail erneut senden
c-mailed-to = Die Tickets gehen an { $email }.
c-print = Tickets drucken
c-nothing-to-print = Diese Tickets wurden erstattet oder weitergegeben, daher gibt es nichts zu drucken.
c-reissue = { $count ->
    [one] Code ersetzen
   *[other] Codes ersetzen
}
c-reissue-text = Mach das, wenn Tickets verloren oder kopiert sind. Unbenutzte Tickets bekommen neue Codes, die alten gelten nicht mehr. Prüfe zuerst, ob die Tickets der Person gehören.
c-reissue-bundle = Das gilt für alle Termine, die nicht vorbei sind, auch für weitergegebene Tickets. Für einen einzelnen öffne ihn unter „Tickets nach Termin“.
c-reissue-all-dates = Für alle kommenden Termine des Pakets
c-reissue-now = Ersetzen
c-reissue-skipped = Hier gilt der alte Code weiter:
c-reissue-used = Das Ticket ist schon gescannt.
c-reissue-offered = Das Ticket ist jemandem angeboten.
c-reissue-refused = Den Grund siehst du in der Bestellung dieses Termins.
c-ticket-name = Name auf dem Ticket
c-answer = Antwort
c-answer-yes = Ja
c-holder = Gehört
c-ticket-issued = Gültig
c-ticket-offered = Zur Weitergabe angeboten
c-ticket-checked_in = Eingelassen
c-ticket-checked_out = Hinausgegangen
c-ticket-void = Ungültig
c-ticket-transferred = Weitergegeben
c-ticket-past = Nicht genutzt
c-last-scan = Letzter Scan
c-scanned = { $date }, { $gate }
c-scanned-by-hand = { $date }, { $gate }, nach Name
c-undo-scan = Scan zurücknehmen
c-tick-text = Oder hake nur einzelne Tickets an.
c-refund-all = Alle Tickets erstatten
c-refund-online = Online-Bestellungen kann nur die Koordination erstatten.
c-refund-imported-role = Eine importierte Bestellung kann nur die Koordination erstatten.
c-refund-some = { $count ->
    [one] 1 Ticket
   *[other] { $count } Tickets
} erstatten
c-refund-amount = { $amount } erstatten
c-refund-text = { $amount } gehen auf dem Zahlungsweg zurück. { $count ->
    [one] Das Ticket wird
   *[other] Die { $count } Tickets werden
} ungültig.
c-refund-by-hand = Das wurde an der Kasse verkauft, daher musst du { $amount } selbst zurückgeben. { $count ->
    [one] Das Ticket wird
   *[other] Die { $count } Tickets werden
} ungültig.
c-keep-off-sale = Die Plätze nicht wieder verkaufen
c-owed = Eine Erstattung ist fehlgeschlagen, { $amount } stehen noch aus. Versuche es erneut, oder zahle auf anderem Weg.
c-order-withheld = Bank entscheidet
c-order-waiting = Erstattung wartet
c-withheld = Die Zahlung ist angefochten, und die Bank zahlt { $amount } vielleicht zurück. Zahle den Betrag nicht aus. Warte auf ihre Entscheidung: Wenn du gewinnst, ist er wieder offen.
c-refund-waiting = Erstattung wartet auf dein Guthaben
c-waits-for-funds = Dein Guthaben beim Zahlungsanbieter reicht für eine Erstattung noch nicht. Lade es dort auf, dann wird sie von selbst gezahlt. Zahle sie nicht auf anderem Weg.
c-refunds-waiting = Erstattungen von { $amount } für { $count ->
    [one] 1 Bestellung
   *[other] { $count } Bestellungen
} warten auf dein Guthaben beim Zahlungsanbieter. Lade es dort auf, dann werden sie von selbst gezahlt. Zahle sie nicht auf anderem Weg. Erstattungen anderer Veranstaltungen und von Paketen brauchen dasselbe Guthaben.
c-repeat-refunds = Alle offenen Erstattungen erneut senden
c-reason-repeated = Nach einem Fehlschlag wiederholt
c-reason-disputed = Die Zahlung ist angefochten
c-reason-too-old = Die Zahlung ist zu alt
c-balance = Dein Guthaben beim Zahlungsanbieter beträgt { $amount }.
c-balance-text = Online-Erstattungen werden aus deinem Guthaben gezahlt. Reicht es nicht, warten sie, bis du es beim Anbieter auflädst.
c-refund-part = Betrag erstatten
c-refund-part-text = Bis zu { $amount } können auf dem Zahlungsweg zurückgehen. Kein Ticket wird dadurch ungültig.
c-refund-part-by-hand = Du gibst das Geld selbst zurück, bis zu { $amount }. Kein Ticket wird dadurch ungültig.
c-refund-range = Gib mehr als 0 und höchstens { $amount } ein.
c-refund-now = Erstatten
c-refund-elsewhere = Auf anderem Weg gezahlt
c-write-off = Offenen Betrag ausbuchen
c-write-off-text = Tu das, wenn niemand das Geld verlangt. { $amount } bleiben in deinen Einnahmen. Du kannst den Betrag auch später noch erstatten.
c-refund-again = Erneut erstatten
c-paid-elsewhere = Ich habe anders gezahlt
c-movements = Zahlungen und Erstattungen
c-provider-id = Beim Anbieter
c-attempt-created = Zahlung begonnen
c-attempt-unknown = Zahlung wird geprüft
c-attempt-authorized = Zahlung genehmigt
c-attempt-captured = Zahlung eingegangen
c-attempt-failed = Zahlung abgelehnt
c-attempt-queued = In der Warteschlange
c-attempt-requires_action = Warten auf die Bestätigung
c-attempt-voided = Zahlung zurückgenommen
c-attempt-capture_failed = Zahlung nicht eingezogen
c-refund-requested = Erstattung läuft
c-refund-done = Erstattung erfolgt
c-refund-by-staff = An der Kasse zurückgezahlt
c-handed-back = Ich habe { $amount } zurückgezahlt
c-refund-disputed = Die Zahlung ist angefochten. Du kannst sie erstatten, sobald der Streitfall gewonnen ist.
c-refund-own = Das sind deine eigenen Tickets, also gelten die Bedingungen für Käufer. Bitte jemanden aus dem Team um die Erstattung.
c-refund-failed = Erstattung fehlgeschlagen
c-dispute-inquiry = Die Bank fragt nach
c-dispute-closed = Nachfrage der Bank erledigt
c-dispute-open = Angefochten
c-dispute-lost = Anfechtung verloren
c-dispute-won = Anfechtung gewonnen

## Box office

c-sell-tickets = Tickets verkaufen
c-best-seats = Beste Plätze
c-or-on-map = Oder im Plan wählen
c-area-offer = { $price }, { $count } frei{ $lent ->
    [0] {""}
   *[other] , { $lent } verliehen
}
c-choose-first = Wähle mindestens ein Ticket.
c-continue = Weiter{ $count ->
    [0] {""}
    [one] {" "}mit 1 Ticket
   *[other] {" "}mit { $count } Tickets
}
c-to-pay = { $total } zu zahlen
c-held-for = Noch { $time } gehalten
c-check-types = Die Summe ist nicht aktuell. Prüfe die Ticketarten, und versuche es erneut.
c-total-raised = Es wurde nichts verkauft. Die Summe ist jetzt { $total }: Die Ticketarten wurden in einem anderen Fenster geändert.
c-sold-elsewhere = Diese Tickets wurden schon in einem anderen Fenster verkauft. Du findest sie unter Bestellungen.
c-email-text = Mit einer Adresse senden wir die Tickets auch per E-Mail.
c-take-cash = { $total } bar kassieren
c-take-terminal = { $total } per Terminal buchen
c-take-free = Kostenlos ausgeben
c-reserve-for = Auf einen Namen reservieren
c-reserve = Reservieren
c-reserve-text = Die Plätze bleiben reserviert, bis sie verkauft oder freigegeben werden. Preise und Ticketarten werden erst beim Verkauf festgelegt. In der Reservierung findest du danach einen Link zum Bezahlen im Shop.
c-reserve-no-code = Tickets mit Code lassen sich nicht reservieren, denn eine Reservierung bekommt ihre Preise erst beim Verkauf. Gib sie dafür frei, und wähle sie ohne Code neu.
c-reserved-until = Reserviert bis
c-reserved-until-text = Plätze, die bis dahin nicht bezahlt sind, gehen wieder in den Verkauf.
c-extend-reservation = Frist verlängern
c-extend-reservation-text = Der Link bleibt gleich. Es wird keine E-Mail verschickt.
c-extend-reservation-later = Wähle einen späteren Zeitpunkt als die bisherige Frist.
c-invalid-after_event = Wähle einen Zeitpunkt, bevor der Einlass dieser Veranstaltung endet.
c-pay-link = Link zum Bezahlen
c-pay-link-text = Wer ihn hat, kann diese Plätze kaufen und bekommt dann die Tickets.
c-held-online = Wird gerade online gekauft
c-held-online-text = Jemand kauft diese Plätze gerade mit dem Link. Wenn du welche verkaufst oder freigibst, endet dieser Kauf.
c-error-wrong_state-payment_started = Diese Plätze werden gerade online bezahlt. Sieh in ein paar Minuten noch einmal nach.
c-reserved-for = Reserviert für { $name }
c-reservations = Reservierungen
c-reservations-count = { $count } für diesen Termin
c-reservations-cancelled = Wer reserviert hat, bekommt keine E-Mail zur Absage. Sag Bescheid und gib dann die Plätze frei.
c-reservation-note = Telefon oder Notiz
c-error-wrong_state-reservation_changed = Jemand hat diese Reservierung gerade geändert. Prüfe sie und versuche es noch einmal.
c-find-reservation = Reservierung suchen
c-find-reservation-text = Name oder Telefon
c-no-reservation = Keine Reservierung gefunden. Für eine neue wähle Plätze und dann „Weiter“.
c-sell-reserved = { $count ->
    [one] 1 Ticket verkaufen
   *[other] { $count } Tickets verkaufen
}
c-release-reserved = { $count ->
    [one] 1 Platz freigeben
   *[other] { $count } Plätze freigeben
}
c-keep-reserved = Reservierung behalten
c-being-sold = Diese Reservierung wird gerade verkauft.
c-resume-sale = Meinen Verkauf fortsetzen
c-colleague-sells = Jemand anderes hat diesen Verkauf begonnen. Frag nach oder warte, bis die Zeit um ist.
c-reservations-of-bundle = { $count } für dieses Paket
c-reservations-more = Mehr als { $count }
c-renew = Plätze der letzten Saison reservieren
c-renew-text = Wer das frühere Paket gekauft hat, bekommt eine Reservierung für dieselben Plätze und eine E-Mail mit einem Link zum Bezahlen. Erledige das vor dem Verkaufsstart. Wenn du es wiederholst, bekommt niemand eine zweite Reservierung oder E-Mail.
c-renew-from = Früheres Paket
c-renew-places = Insgesamt { $count ->
    [one] wird 1 Platz
   *[other] werden { $count } Plätze
} reserviert.
c-renew-price = Ein Platz kostet heute { $lowest }.
c-renew-prices = Ein Platz kostet heute { $lowest } bis { $highest }.
c-renew-until = Verlängern bis
c-renew-until-text = Plätze, die bis dahin nicht bezahlt sind, gehen in den Verkauf. Spätestens: { $date }.
c-renew-send = { $count ->
    [0] Reservieren
    [one] Reservieren und 1 E-Mail senden
   *[other] Reservieren und { $count } E-Mails senden
}
c-renew-pricing = Verkäufe bewegen den Preis dieses Pakets, also würden Verlängerungen ihren eigenen erhöhen. Wähle in den Einstellungen einen festen Preis oder Preisphasen, die nach Zeit enden.
c-renew-no-address = Ohne E-Mail-Adresse: { $count }
c-renew-no-address-text = Sag diesen Personen selbst Bescheid. Ihre Reservierungen gelten, bis der Verkauf des Pakets endet.
c-renewed = { $count ->
    [one] 1 Platz
   *[other] { $count } Plätze
} reserviert. { $recipients ->
    [0] Niemand bekommt eine E-Mail.
    [one] 1 E-Mail ist unterwegs.
   *[other] { $recipients } E-Mails sind unterwegs.
}
c-renew-skipped = Nicht reserviert: { $count }
c-renew-not_in_plan = Nicht mehr im Plan
c-renew-not_in_bundle = Nicht in diesem Paket
c-renew-taken = Vergeben oder gesperrt
c-renew-buyer_erased = Kundendaten gelöscht
c-renew-instead = Stattdessen ist der gekaufte Platz { $place } reserviert
c-renewal-of = Verlängert Bestellung { $receipt }
c-renewal-account = Die Tickets gehen an das bisherige Konto, außer du trägst eine andere Person ein.
c-print-dates = Tickets aller Termine drucken
c-tickets-by-date = Tickets nach Termin
c-tickets-by-date-text = Öffne einen Termin, um zu sehen, wer die Tickets hat und ob sie gescannt wurden, oder um dort Plätze zu wechseln oder einen Code zu ersetzen.
c-date-not-issued = Die Tickets für diesen Termin sind noch nicht ausgestellt. Versuche es gleich noch einmal.
c-error-wrong_state-seats_lent = Ein Platz ist an ein Paket verliehen. Wähle einen anderen oder gib ihn zuerst zurück.
c-error-wrong_state-blocked_at_date = Ein Termin des Pakets hat einen dieser Plätze gesperrt. Hebe die Sperre dort auf.
c-error-wrong_state-seats_returned = Die Plätze des Pakets sind an seine Termine zurückgegangen. Ändere Sperren dort.
c-release-hold = Plätze freigeben
c-sold-for = Verkauft für { $total }
c-next-sale = Nächster Verkauf

## Codes

c-codes-text = Ein Code gibt Rabatt, öffnet einen Presale oder schaltet zurückgelegte Plätze frei.
c-create-code = Code erstellen
c-code = Code
c-code-text = Buchstaben und Ziffern, ohne Leerzeichen. Leere Limits unten bedeuten kein Limit.
c-discount = Rabatt
c-or-amount = Oder ein Betrag
c-unlocks = Schaltet die Plätze frei für
c-gives = Gibt
c-code-gives-nothing = Gib einen Rabatt ein, wähle Plätze zum Freischalten oder einen Presale.
c-code-tickets_max = Max. Tickets
c-code-uses_max = Max. Bestellungen
c-code-per_user_max = Max. Bestellungen pro Käufer
c-code-per_user_max-text = Das zählt Bestellungen, nicht Tickets: Eine Bestellung kann so viele Tickets haben, wie die Veranstaltung pro Käufer erlaubt. Ein persönlicher Code zählt pro Mitglied. Ein gemeinsamer zählt pro Konto oder Gastsitzung, und jeder kann weitere anlegen. Fest sind dann nur seine Gesamtlimits.
c-code-budget = Max. Rabatt insgesamt
c-code-from = Gültig ab
c-code-until = Gültig bis
c-code-active = Aktiv
c-code-disabled = Ausgeschaltet
c-code-not_started = Ab { $date }
c-code-expired = Abgelaufen
c-code-used_up = Aufgebraucht
c-until = Bis { $date }
c-allocations = Zurückgelegt
c-allocations-text = Diese Plätze gibt es nur mit einem Code.
c-allocate-on-map = Plätze zurücklegen
c-put-on-sale = Wieder verkaufen

## Queue and door

c-pace = Tempo
c-pace-text = Du kannst es jederzeit ändern. Niemand verliert seinen Platz.
c-admitted = Eingelassen
c-inside = Jetzt drinnen
c-gates = Eingänge
c-gates-text = Jeder Eingang bekommt einen QR-Code, der ein Handy zum Scanner macht.
c-doors-times = Tickets gelten von { $open } bis { $close }.
c-gate = Eingang
c-gate-name = Name eines neuen Eingangs
c-gate-example = Etwa „Haupteingang“
c-gate-exists = Dieser Eingang steht schon in der Liste. Wähle einen anderen Namen.
c-gate-dates = Termine des Eingangs
c-gate-every-date = Jeder Termin
c-gate-this-date = Nur dieser Termin
c-gate-admits = Wofür der Eingang gilt
c-gate-all-tickets = Alle Tickets
c-gate-some-sections = Nur einige Bereiche
c-gate-exception = An diesem Termin: { $sections }
c-sections-filter = Bereiche filtern
c-sections-chosen = { $count } von { $all } ausgewählt
c-sections-tick = Diese { $count } auswählen
c-sections-untick = Diese { $count } abwählen
c-sections-none = Wähle mindestens einen Bereich oder „Alle Tickets“.
c-sections-without-gate = Noch ohne Eingang: { $sections }.
c-sections-list = { $more ->
    [0] { $names }
    [one] { $names } und ein weiterer
   *[other] { $names } und { $more } weitere
}
c-add-gate = Eingang hinzufügen
c-in = Hinein
c-out = Hinaus
c-refused = Abgewiesen
c-gate-undone = { $count ->
    [one] 1 Einlass zurückgenommen
   *[other] { $count } Einlässe zurückgenommen
}
c-connect = Handy verbinden
c-reopen-gate = Wieder öffnen
c-close-gate = Eingang schließen
c-close-gate-text = Alle Handys an „{ $gate }“ hören auf zu funktionieren. Lass die Handys, denen du vertraust, vorher ihre Offline-Scans hochladen. Spätere Uploads erscheinen nur als Konflikte, und diese Tickets gelten weiter.
c-close-gate-series = Das schließt den Eingang für die ganze Serie.
c-gate-closed = geschlossen
c-access-text = Diesen Code mit der Handykamera scannen, ein Konto ist nicht nötig. Wer ihn hat, kann einlassen und Namen sehen, bis du den Eingang schließt oder deine Rolle verlierst.
c-access-expires = Code und Link gelten bis { $date }.
c-access-code = QR-Code für das Handy am Einlass
c-access-link = Oder sende diesen Link
c-needs-https = Handys erlauben die Kamera nur auf Seiten mit HTTPS. Öffne die Konsole unter deiner öffentlichen HTTPS-Adresse, um einen Code dafür zu bekommen.
c-scan-here = Tickets scannen
c-scan-here-text = An welchem Eingang stehst du? Dieses Gerät scannt, solange du angemeldet bist.
c-open-scanner = Scanner öffnen
c-conflicts = Konflikte
c-conflicts-text = Diese Scans wurden offline angenommen. Sie zählen nicht und haben kein Ticket verändert.
c-show-order = Bestellung zeigen
c-conflict-bad_code = Kein gültiger Code
c-conflict-wrong_event = Für eine andere Veranstaltung
c-conflict-wrong_gate = Am falschen Eingang
c-conflict-unknown_ticket = Unbekanntes Ticket
c-conflict-void = Erstattet oder storniert
c-conflict-transferred = Alter Code eines weitergegebenen Tickets
c-conflict-outside_doors = Außerhalb der Einlasszeit
c-conflict-already_used = Schon benutzt
c-conflict-no_reentry = Kein Wiedereinlass
c-conflict-not_inside = War nicht drinnen
c-conflict-gate_removed = Nach dem Schließen des Eingangs hochgeladen
c-conflict-future_time = Zeitpunkt liegt in der Zukunft

## Settings

c-sale-published = Fans sehen die Veranstaltung, können aber noch nicht kaufen.
c-sale-scheduled = Der Verkauf beginnt von selbst zur eingestellten Zeit.
c-sale-on_sale = Der Verkauf läuft. Wenn du ihn pausierst oder beendest, verkauft die Kasse weiter.
c-sale-paused = Der Verkauf ist pausiert. Wer reserviert hat, kann noch bezahlen.
c-sale-closed = Der Online-Verkauf ist beendet. Die Kasse verkauft weiter.
c-sale-cancelled = Diese Veranstaltung ist abgesagt. Die Übersicht zeigt den Stand der Erstattungen.
c-move-open = Verkauf jetzt öffnen
c-move-pause = Verkauf pausieren
c-move-resume = Verkauf fortsetzen
c-move-close = Verkauf beenden
c-move-reopen = Verkauf wieder öffnen
c-sold-or-held = Verkauft oder reserviert
c-correct = Korrigieren
c-correct-text = Verkaufte und reservierte Tickets behalten ihren Preis.
c-correct-price = Preis korrigieren
c-reason-public = Er ist im Preisverlauf öffentlich zu lesen.
c-needs-pause = Das ist mehr als der zugesagte Höchstpreis, daher muss der Verkauf kurz pausieren.
c-pause-and-correct = Pausieren, korrigieren und fortsetzen
c-details = Angaben und Bedingungen
c-details-text = Änderungen gelten sofort. Plan und Währung stehen fest.
c-start-text = In der Ortszeit ({ $zone }). Zum Verlegen nutze „Verschieben“ unten.
c-save-changes = Änderungen speichern
c-save-and-mail = Speichern und E-Mails senden
c-discard = Verwerfen
c-announcement = Mitteilung
c-announcement-text = Steht auf der Seite der Veranstaltung und auf den Tickets. Vor dem Senden siehst du, wie viele eine E-Mail bekommen.
c-announcement-write = Mitteilung schreiben
c-announcement-change = Mitteilung ändern
c-announcement-remove = Ohne E-Mail entfernen
c-announcement-stays = Ohne Erklärung bleibt diese Mitteilung stehen: „{ $text }“
c-explanation = Erklärung für dein Publikum (optional)
c-message-hint = Alle können sie lesen. Höchstens 500 Zeichen.
c-message-preview = Vorschau für die Seite, die Tickets und die E-Mail
c-recipients = { $count ->
    [0] Niemand bekommt eine E-Mail.
    [one] 1 Person bekommt eine E-Mail.
   *[other] { $count } Personen bekommen eine E-Mail.
}
c-call-off = Verschieben oder absagen
c-call-off-text = Du siehst, wer betroffen ist, bevor etwas passiert.
c-postpone = Verschieben
c-set-date = Neuen Termin festlegen
c-postpone-text = Die Tickets bleiben gültig. Wer eine Adresse angegeben hat, bekommt eine E-Mail.
c-unreachable-reservations = { $count ->
    [one] 1 Reservierung bekommt keine E-Mail. Sag selbst Bescheid.
   *[other] { $count } Reservierungen bekommen keine E-Mail. Sag selbst Bescheid.
}
c-unreachable-orders = { $count ->
    [one] 1 Bestellung hat keine Adresse und bekommt keine E-Mail.
   *[other] { $count } Bestellungen haben keine Adresse und bekommen keine E-Mail.
}
c-already-scanned = { $count ->
    [one] 1 Ticket ist schon gescannt.
   *[other] { $count } Tickets sind schon gescannt.
} Liegt der Beginn mehr als 6 Stunden später oder bleibt er offen, entscheidest du gleich, ob sie wieder gelten. Sonst bleiben sie entwertet.
c-new-start = Neuer Beginn
c-new-start-text = In der Ortszeit ({ $zone }). Lass das Feld leer, wenn der Termin noch offen ist.
c-cancel-event = Veranstaltung absagen
c-cancel-text = Alle Tickets werden ungültig. Das lässt sich nicht rückgängig machen.
c-type-name = Tippe zur Bestätigung „{ $name }“
c-affected = Das betrifft { $orders ->
    [one] 1 Bestellung
   *[other] { $orders } Bestellungen
} mit { $tickets ->
    [one] 1 Ticket
   *[other] { $tickets } Tickets
} im Wert von { $amount }.
c-back-online = { $amount } wurden online bezahlt und werden automatisch erstattet.
c-back-cash = { $amount } wurden bar bezahlt. Dein Team muss sie zurückgeben.
c-back-terminal = { $amount } wurden per Terminal bezahlt. Dein Team muss sie dort erstatten.
c-back-paypal = { $amount } wurden mit PayPal bezahlt und werden automatisch erstattet.
c-back-paypal-old = { $amount } wurden mit PayPal bezahlt. Zahlungen der letzten 179 Tage werden automatisch erstattet. Ältere muss dein Team auf anderem Weg zurückzahlen.
c-back-disputed = { $amount } sind angefochten und werden nicht automatisch erstattet. Wenn du die Anfechtung gewinnst, muss dein Team sie erstatten.
c-back-bundle-online = Bis zu { $amount } werden automatisch online erstattet.
c-back-bundle-in_person = Dein Team muss bis zu { $amount } an der Kasse zurückzahlen.
c-back-bundle-by_hand = Bis zu { $amount } werden nicht automatisch erstattet. { c-by-hand-or-wait }
c-by-hand-or-wait = Ist eine Zahlung für PayPal zu alt, muss dein Team sie auf anderem Weg zurückzahlen. Ist sie angefochten, warte auf die Entscheidung der Bank. Jede Bestellung zeigt, was gilt.
c-shares-online = Wer „{ $name }“ online gekauft hat, bekommt den Anteil dieses Termins automatisch zurück: zusätzlich { $amount }.
c-shares-in_person = Dein Team muss den Anteil dieses Termins an „{ $name }“ an der Kasse zurückzahlen: zusätzlich { $amount }.
c-shares-by_hand = Einige Käufer von „{ $name }“ bekommen ihren Anteil nicht automatisch: zusätzlich { $amount }. { c-by-hand-or-wait }
c-cancel-bundle-dates = { $count ->
    [0] Es steht kein Termin mehr aus, daher wird nichts erstattet.
    [one] Der Anteil des 1 kommenden Termins wird erstattet.
   *[other] Die Anteile der { $count } kommenden Termine werden erstattet.
}{ $played ->
    [0] {""}
    [one] {" "}Der Termin, der stattgefunden hat, wird nicht erstattet.
   *[other] {" "}Die { $played } Termine, die stattgefunden haben, werden nicht erstattet.
}
c-cancel-bundle-text = Die Tickets des Pakets für kommende Termine werden ungültig. Die Termine bleiben im Verkauf. Das ist endgültig.

c-payment-card = Karte, online
c-payment-paypal = PayPal
c-presale = Presale
c-presale-text = Mit dem Code kann man vor dem Verkaufsstart kaufen. Mit einer Warteschlange muss er Plätze freischalten.
c-presale-unscheduled = Nur für einen Verkauf, der später zu einer festen Zeit beginnt.
c-presale-from = Gib ein, wann der Presale beginnt.
c-personal = Persönlich
c-personal-text = Gilt nur mit einem eigenen Link je Mitglied, und Limits zählen pro Mitglied. Empfohlen bei großer Nachfrage.
c-personal-advice = Ein gemeinsamer Presale-Code kann bei Wiederverkäufern landen. Lege bei großer Nachfrage besser einen persönlichen Code an.
c-code-link = Link
c-code-link-text = Öffnet die Veranstaltung mit diesem Code, für alle, die den Link haben.
c-link-copy = Link kopieren
c-link-copied = Kopiert.
c-link-not-copied = Der Browser erlaubt das nicht. Markiere den Text und kopiere ihn.
c-member-links = Links erstellen
c-members = Mitglieder
c-members-text = Eine E-Mail-Adresse, Nummer oder ein Name pro Zeile, oder Zeilen aus einer Tabelle. Die Liste wird nicht gespeichert.
c-members-heading = Die erste Zeile enthält die Spaltennamen
c-members-column = Spalte, die ein Mitglied kennzeichnet
c-members-column-text = Wähle beim nächsten Mal dieselbe, damit niemand einen zweiten Link bekommt.
c-members-row = Die ganze Zeile
c-members-repeated = Zeilen mit doppeltem oder fehlendem Mitglied: { $count }. Doppelte bekommen denselben Link, fehlende keinen.
c-members-missing = Kein Link für Zeile { $lines }.
c-members-none = Gib mindestens ein Mitglied ein.
c-members-save = Links als CSV herunterladen
c-members-saved = Erstellte Links: { $count }
c-exchange = Umtauschen
c-exchange-reason = Umtausch
c-exchange-date = Neuer Termin
c-exchange-go = Plätze wählen
c-exchange-text = { $count ->
        [one] Für einen anderen Termin oder eine andere Preisstufe verkaufst du zum heutigen Preis. Damit werden { $refund } für das alte Ticket erstattet.
       *[other] Für einen anderen Termin oder eine andere Preisstufe verkaufst du zum heutigen Preis. Damit werden { $refund } für die { $count } alten Tickets erstattet.
    }
c-exchanging = { $count ->
        [one] Umtausch: Dieser Verkauf erstattet ein Ticket der Bestellung { $receipt }.
       *[other] Umtausch: Dieser Verkauf erstattet { $count } Tickets der Bestellung { $receipt }.
    }
c-order-from-bundle = Diese Tickets gehören zu { $name }. Die Zahlung und die Antworten vom Kauf stehen dort:
c-exchange-order = Alte Bestellung öffnen
c-exchange-stop = Umtausch beenden
c-exchange-refund = Erstattung: { $refund } ({ $by })
c-difference-take = Kassiere nur die Differenz: { $amount }
c-difference-give = Gib die Differenz zurück: { $amount }
c-difference-apart = Kassiere den vollen Preis. Die Erstattung nimmt den Weg der alten Zahlung.
c-exchange-changed = Es wurde nichts verkauft: Die Erstattung hat sich geändert oder geht nicht mehr. Prüfe die alte Bestellung.
c-exchange-unfinished = Die neuen Tickets sind verkauft, aber die alten noch nicht erstattet.
c-exchange-transferred = Die alten Tickets wurden weitergegeben. Die Erstattung geht an die Person, die sie gekauft hat.
c-exchange-holders = Diese Tickets gehören verschiedenen Personen. Tausche sie für jede Person einzeln um.
c-exchange-answers-lost = Namen und Antworten konnten nicht übernommen werden. Gib sie neu ein: Sie stehen noch in der alten Bestellung.
c-exchanged = Die alten Tickets sind ungültig, und { $refund } sind erstattet.
c-replaces-pending = Ein Umtausch. Die alten Tickets werden erstattet, sobald diese Zahlung eingezogen ist.
c-replaces-done = Ein Umtausch. Für die alten Tickets wurden { $refund } erstattet.
c-replaces-refused = Der Umtausch ist fehlgeschlagen, deshalb sind beide Bestellungen bezahlt.
c-replaces-cancelled = Ein Umtausch, der nicht zustande kam.
c-exchange-counts = Tickets: { $old } zurück, { $sold } neu
c-exchange-impossible = Du kannst diese Tickets nicht erstatten und deshalb nicht gegen einen anderen Termin oder eine andere Preisstufe tauschen.
c-exchanged-owed = Die alten Tickets sind ungültig. Du schuldest noch { $refund }: Zahle sie auf anderem Weg und vermerke das in der alten Bestellung.
c-refund-too-old = Die Zahlung ist zu alt für eine Erstattung über den Zahlungsanbieter. Die Bestellung zeigt den Betrag dann als offen, und du musst ihn auf anderem Weg zahlen.
c-move-text = Andere Plätze desselben Termins und derselben Preisstufe kosten nichts. Die Tickets bekommen neue Codes.
c-moving = { $count ->
        [one] Wähle einen neuen Platz für die Bestellung { $receipt }. In derselben Preisstufe kostet er nichts.
       *[other] Wähle { $count } neue Plätze für die Bestellung { $receipt }. In derselben Preisstufe kosten sie nichts.
    }
c-move-best = Beste Plätze auswählen
c-moved = Plätze gewechselt
c-moved-text = Die alten Codes gelten nicht mehr. Wer eine E-Mail-Adresse angegeben hat, bekommt die neuen per E-Mail.
c-error-wrong_state-other_allocation = Diese Tickets stammen aus einem Kontingent. Wähle Plätze darin.
c-error-wrong_state-same_seats = Die Tickets haben diese Plätze schon. Wähle andere.
c-move-used = Ein Ticket wurde gescannt und kann deshalb nicht einfach den Platz wechseln.
c-move-offered = Ein Ticket ist jemandem angeboten und kann deshalb nicht einfach den Platz wechseln.
c-owed-after-dispute = Nach der Rückbuchung sind noch { $amount } offen. Erstatte sie, oder zahle sie auf anderem Weg.
c-refund-voids = { $count ->
        [one] Das Ticket gilt dann nicht mehr.
       *[other] Die Tickets gelten dann nicht mehr.
    }
