## Seats

seats-title = Plätze wählen
section = Block { $name }
row = Reihe { $row }
seat = Platz { $seat }
row-seats = Reihe { $row }, { $count ->
    [one] Platz
   *[other] Plätze
} { $seats }
seat-held = reserviert
seat-sold = verkauft
seat-blocked = nicht im Verkauf
seat-lent = an ein Paket verliehen
kind-accessible = Rollstuhlplatz
kind-companion = Begleitplatz
kind-restricted = eingeschränkte Sicht
accessible = barrierefrei
unreserved = Freie Platzwahl
free-from = { $amount ->
    [0] { $count } frei
   *[other] { $count } frei, ab { $price }
}

## The map and the seat list

map-unavailable = nicht verfügbar
map-sold-out = ausverkauft
map-kept = gesperrt bis { $day }
stage = Bühne
pitch = Spielfeld
map-label = Saalplan. Verschiebe ihn mit den Pfeiltasten, und zoome mit Plus und Minus. Mit der Tastatur wählst du in der Platzliste.
legend = Legende
zoom-in = Vergrößern
zoom-out = Verkleinern
show-list = Platzliste
show-map = Saalplan
sections = Bereiche
all-sections = Alle Bereiche
all-rows = Alle Reihen

## Offers and the selection

together = { $count ->
    [one] 1 Platz
   *[other] { $count } Plätze
}
change = Ändern
done = Fertig
people = Personen
fewer = Weniger
more = Mehr
max-price = Höchstpreis
max-price-any = Egal
want-accessible = Rollstuhlplatz
offers = Vorschläge
each = je Platz
no-offers = { $count ->
    [one] So ein Platz ist nicht frei. Ändere deine Suche.
   *[other] Es sind keine { $count } Plätze nebeneinander frei. Wähle im Saalplan, oder ändere deine Suche.
}
picked = Deine Auswahl
remove = Entfernen
none-seats = Noch keine Plätze
none-tickets = Noch keine Tickets
count-seats = { $count } Plätze
count-tickets = { $count ->
    [one] 1 Ticket
   *[other] { $count } Tickets
}
count-in-row = { $count ->
    [one] 1 Platz
   *[other] { $count } Plätze
}, Reihe { $row }
continue = Weiter
find-seats = Plätze finden
find-tickets = Tickets finden
holding = Moment …
queue-first = Mit Warteschlange
queue-go = Anstellen

## Advice while choosing

got-it = OK
dismiss = Jetzt nicht
advice-taken = { $places } { $count ->
    [one] wurde
   *[other] wurden
} gerade vergeben.
advice-instead = { $places } { $count ->
    [one] ist
   *[other] sind
} frei, für { $price }.
advice-choose = { $count ->
    [one] Wähle einen anderen.
   *[other] Wähle andere.
}
advice-alone = So { $count ->
    [one] bleibt Platz
   *[other] bleiben die Plätze
} { $seats } einzeln frei.
advice-take-too = { $count ->
    [one] Nimmst du ihn dazu?
   *[other] Nimmst du sie dazu?
}
advice-take = { $count ->
    [one] Platz nehmen
   *[other] Plätze nehmen
}
advice-move = Rücke einen Platz weiter.
advice-wheelchair = Platz { $seats } ist ein Stellplatz für einen Rollstuhl, ohne Sitz. Brauchst du ihn?
advice-companion = Das ist der Begleitplatz zum Rollstuhlplatz { $seats }. Nimm beide, oder wähle einen anderen Platz.
advice-need = Ich brauche den Platz
advice-held = Deine Tickets sind reserviert. Bezahle sie, oder gib sie frei, um andere zu wählen.
limit = Es gibt höchstens { $limit } pro Person. Entferne ein Ticket, um ein anderes zu wählen.
area-short = { $available ->
    [0] Für { $area } sind gerade keine Tickets im Verkauf. Wähle etwas anderes.
   *[other] { $area }: nur noch { $available } frei. Wir haben deine Auswahl angepasst. Prüfe sie, bevor du weitergehst.
}
repriced-total = Der Preis hat sich gerade geändert. Die neue Summe ist { $total }. Geh weiter, um sie anzunehmen.

## A guest's details, and promo codes

details-title = Wer geht hin?
details-email = E-Mail für deine Tickets
to-payment = Weiter zur Zahlung
code-change = Code ändern
code-prove = Bestätige, wer du bist
code-other-member = Du hast schon den Link eines anderen Mitglieds benutzt, daher bestellst du jetzt als neuer Gast. Du kannst dieselbe Adresse nehmen. Deine bisherigen Tickets bleiben gültig. Du findest sie in deiner E-Mail oder deinem Konto.
code-other-person = In diesem Presale kaufst du mit der Adresse, die du bestätigt hast: { $email }.

## The waiting list

wait-title = Warteliste
wait-how = Trag dich in die Warteliste ein. Kommen Tickets zurück, reservieren wir sie der Reihe nach und schicken eine E-Mail.
waitlist-log-in = Anmelden und eintragen
wait-account = Konto anlegen und eintragen
waitlist-join = In die Warteliste eintragen
wait-change = Änderungen speichern
wait-to-end = Mit weniger Tickets oder einem höheren Preis rückst du ans Ende der Liste.
wait-to-end-queue = Mit weniger Tickets oder einem höheren Preis rückst du ans Ende der Liste, außer dein Platz stammt aus der Warteschlange.
error-wrong_state-other_account = Du stehst schon mit einem anderen Konto für dasselbe Postfach auf der Liste. Melde dich damit an.
error-wrong_state-seats_on_sale = Gerade sind passende Tickets im Verkauf. Lade die Seite neu, um sie zu wählen.
error-wrong_state-waitlist_full = Die Warteliste ist voll. Versuche es später noch einmal.
error-wrong_state-seats_held = Für dich sind schon Tickets reserviert. Du findest sie unter Tickets.
wait-confirm = Bestätige zuerst deine E-Mail
wait-confirm-text = Angebote kommen per E-Mail, deshalb braucht die Warteliste eine bestätigte Adresse. Gib dein Passwort ein, dann schicken wir einen Link an { $email }.
wait-confirm-send = Link senden
wait-confirm-sent = Du stehst noch nicht auf der Liste. Öffne den Link, den wir an { $email } geschickt haben, und trag dich dann hier ein.
waitlist-position = Du bist Nummer { $position } auf der Liste, für { $count ->
    [one] 1 Ticket
   *[other] { $count } Tickets
}. Wir schicken eine E-Mail, wenn du dran bist.
waitlist-offer = Du bist dran. { $count ->
    [one] 1 Ticket ist
   *[other] { $count } Tickets sind
} bis { $until } für dich reserviert.

## The link of a reservation

reserved-title = Deine Reservierung
reserved-renewal = Verlängere deine Plätze
reserved-until = Für dich reserviert bis { $date }.
reserved-prices-until = Diese Preise gelten bis { $date }. Danach ändern sie sich.
reserved-rest = Plätze, die du weglässt, bleiben reserviert. Du kannst sie mit demselben Link bezahlen.
reserved-choose = Wähle mindestens einen Platz.
reserved-account = Du hast ein Konto?
reserved-back = Zurück zur Reservierung
reserved-to-event = Zur Seite der Veranstaltung
reserved-not-held = Wir konnten diese Plätze nicht wieder für dich halten. Es wurde nichts abgebucht.
reserved-being-paid = Für diese Reservierung läuft gerade eine Zahlung. Ist es deine, schließe sie dort ab, wo du sie begonnen hast. Schlägt sie fehl, versuche es hier noch einmal.
reserved-no-link = Öffne deinen Link noch einmal
reserved-no-link-text = Dieser Tab hat den Link deiner Reservierung nicht mehr. Du findest ihn in der Nachricht des Veranstalters.
reserved-gone = Diese Reservierung ist nicht mehr offen
reserved-gone-text = Sie ist schon bezahlt, oder ihre Plätze wurden freigegeben, etwa nach Ablauf der Frist. Hast du bezahlt, findest du die Tickets in deinen E-Mails. Prüfe sonst, ob der Link vollständig ist, oder frag an der Kasse.
reserved-expired = Diese Reservierung ist abgelaufen
reserved-expired-text = Die Frist zum Bezahlen ist vorbei. Frag an der Kasse, ob deine Plätze noch frei sind.
reserved-paused = Der Verkauf pausiert
reserved-paused-text = Du kannst bezahlen, sobald der Verkauf weitergeht. Bleib auf dieser Seite, oder öffne deinen Link später noch einmal.
reserved-closed = Der Verkauf ist beendet
reserved-closed-text = Diese Reservierung lässt sich nicht mehr online bezahlen. Frag an der Kasse.
reserved-cancelled = Diese Veranstaltung ist abgesagt
reserved-cancelled-text = Für diese Reservierung ist nichts zu bezahlen.
error-wrong_state-reservation_changed = Die Kasse ändert diese Reservierung gerade oder hat sie eben geändert. Prüfe die Plätze, und versuche es in ein paar Minuten noch einmal.
error-wrong_state-reservation_expired = { reserved-expired-text }

## The checkout

pay-title = Bezahlen
time-left = noch { $time }
discount = Code { $code } spart { $amount }
pay-mail = Die Tickets gehen an
other-address = Andere Adresse verwenden
other-address-text = Wir geben deine Tickets frei und halten sie sofort wieder. Wenn viele sie wollen, kann jemand anderes schneller sein.
earlier-tickets = Dieser Browser hat frühere Tickets von { $email }
earlier-keep = Hier behalten
earlier-keep-text = Wenn die Adresse falsch geschrieben ist, hast du sie nur hier.
earlier-remove = Aus diesem Browser entfernen
earlier-remove-text = Sie bleiben gültig, und der Link in ihrer E-Mail öffnet sie wieder.
other-hold = { $held } (noch { $time }). Das kannst du nach dieser Bestellung bezahlen.
other-address-queue = Dein Platz in der Warteschlange gehört zu { $email }, deshalb bleibt es für diese Bestellung bei dieser Adresse.
types-title = Für wen sind die Tickets?
types-full = Normalpreis
types-place = { $area }, Ticket { $number }
types-fixed = Eine Zahlung wurde begonnen, deshalb stehen die Preise fest. Um sie zu ändern, gib die Tickets frei und wähle neu.
types-no-code = Ermäßigungen lassen sich nicht mit einem Code kombinieren. Gib dafür die Tickets frei und wähle neu, ohne den Code.
types-too_many = „{ $name }“ gibt es höchstens { $most }-mal pro Bestellung. Ändere zuerst ein anderes Ticket.
types-unaccompanied = „{ $name }“ gibt es nur zusammen mit einem regulären Ticket. Behalte dein teuerstes Ticket zum Normalpreis.
types-no_companion_seat = „{ $name }“ gibt es nur für einen Begleitplatz.
error-ticket_type_refused-no_companion_seat = Das Ticket der Begleitperson braucht einen Begleitplatz. Wähle einen, oder frag an der Kasse.
pay-total = { $total } bezahlen
pay-instead = Stattdessen { $total } so bezahlen
pay-free = Kostenlose Tickets holen
paying = Zahlung läuft …
pay-waiting = Wir warten auf die Bestätigung …
pay-queued = Du bist bald dran …
pay-queued-text = Gerade zahlen sehr viele. Deine Tickets bleiben reserviert, und wir senden deine Zahlung so bald wie möglich. Lass diese Seite offen, falls du sie bestätigen musst.
pay-accept = Mit der Bestellung akzeptierst du die
pay-terms = AGB
why-name = Damit findet das Personal am Einlass deine Tickets.
pay-contact = Kontakt: { $name }
pay-age = Mindestalter: { $age }.
release = Plätze freigeben
release-tickets = Tickets freigeben
test-mode = Testmodus. Es wird nichts abgebucht.
test-card = Karte { $digits }
card-pm_test_ok = zahlt
card-pm_test_declined = wird abgelehnt
card-pm_test_3ds = fragt die Bank
card-pm_test_lost_answer = zahlt langsam
card-incomplete = Prüfe oben deine Zahlungsdaten, und versuche es noch einmal.
card-not-loaded = Das Zahlungsformular wurde nicht geladen. Deine Tickets bleiben reserviert. Prüfe dein Netz und deinen Werbeblocker.
card-not-sent = Wir konnten deine Zahlungsdaten nicht senden. Es wurde nichts abgebucht. Prüfe dein Netz, und versuche es noch einmal.
bank-asks = Du musst diese Zahlung noch bestätigen.
bank-open = Zahlung bestätigen
pay-failed = Die Zahlung hat nicht geklappt. Deine Tickets bleiben reserviert. Versuche es noch einmal, oder nimm ein anderes Zahlungsmittel.
pay-raised = Die Summe ist jetzt { $total }: Die Ticketarten wurden geändert, vielleicht in einem anderen Fenster. Prüfe sie, bevor du bezahlst.
pay-unavailable = { error-payments_unavailable }
pay-impossible = Dieser Shop nimmt keine Zahlungen an. Frag den Veranstalter, wie du diese Tickets kaufen kannst.
pay-other-method = So kannst du gerade nicht bezahlen. Es wurde nichts abgebucht. Bitte wähle einen anderen Weg.
pay-paypal-gone = PayPal ist gerade nicht verfügbar, deshalb haben wir das Formular geleert. Es wurde nichts abgebucht, und deine Tickets bleiben reserviert. Bitte gib deine Karte ein und bezahle noch einmal.
pay-declined-last = Zu viele Zahlungen sind fehlgeschlagen, deshalb ist deine Reservierung beendet.
pay-log-in = Melde dich mit dem Konto an, das diese Tickets reserviert hat.
hold-ended = Deine Reservierung ist beendet.
hold-over = Deine Zeit ist um.
hold-released = Diese Tickets wurden freigegeben, vielleicht in einem anderen Fenster.
hold-link-reused = Der Link dieser Reservierung wurde noch einmal benutzt, in einem anderen Fenster oder von jemand anderem.
hold-blocked = Der Veranstalter hat mindestens einen dieser Plätze aus dem Verkauf genommen.
hold-reservation-taken = Die Kasse hat diese Reservierung übernommen.
hold-reservation-released = Die Kasse hat Plätze dieser Reservierung freigegeben.
hold-place-voided = Der Veranstalter hat deinen Platz in der Warteschlange gestrichen.
hold-revoked = Der Veranstalter hat deine Reservierung beendet.
hold-not-charged = Es wurde nichts abgebucht.
still-free = { $places } { $count ->
    [one] ist
   *[other] sind
} noch frei.
maybe-free = Es wurde nichts abgebucht. Du kannst versuchen, dieselben Tickets wieder zu reservieren.
hold-again = Wieder reservieren
hold-lost = Wir konnten dieselben Tickets nicht wieder reservieren. Es wurde nichts abgebucht. Wähle andere.
hold-unknown = Diese Tickets sind nicht mehr für dich reserviert. Wähle neu.
choose-again = Neu wählen

## Refused holds and payments, by the code of the problem and its reason

error-seat_unavailable = Einige dieser Plätze sind nicht verfügbar. Wähle andere.
error-no_matching_seats = Es sind nicht genug Plätze frei. Versuche es mit weniger Personen oder einem höheren Preis.
error-orphan_seats = So bleibt ein Platz einzeln frei. Nimm ihn dazu, oder rücke einen Platz weiter.
error-sold_out = Gerade ist nichts frei. Oft kommen nach wenigen Minuten Plätze zurück. Versuche es gleich noch einmal.
error-sale_not_open = Der Verkauf läuft gerade nicht. Versuche es später noch einmal.
error-price_changed = Der Preis hat sich gerade geändert. Prüfe die neue Summe, bevor du weitergehst.
error-admission_required = Deine Zeit zum Auswählen ist um. Stell dich wieder an.
error-address_limit = In deinem Netz gibt es zu viele unbezahlte oder kostenlose Tickets. Versuche es später noch einmal, oder über eine andere Verbindung, etwa mobile Daten.
error-promo_refused-too_many_tickets = Dieser Code reicht nicht für so viele Tickets. Wähle weniger, oder entferne den Code.
error-promo_refused-no_discount = Mit diesem Code sparst du bei diesem Umtausch nichts. Entferne ihn, und heb ihn für ein anderes Mal auf.
error-promo_refused-over_budget = Das Guthaben dieses Codes reicht für keines dieser Tickets. Entferne ihn, oder nimm einen anderen.
error-promo_refused-not_for_these_seats = Dieser Code gilt für andere Plätze. Wähle neu, oder entferne den Code.
error-promo_refused-pass_required = Bestätige, wer du bist, um in diesem Presale zu kaufen.
error-payment_declined = Deine Zahlung wurde abgelehnt. Deine Tickets bleiben reserviert. Nimm ein anderes Zahlungsmittel.
error-payment_declined-insufficient_funds = Dein Konto ist nicht gedeckt. Deine Tickets bleiben reserviert. Nimm ein anderes Zahlungsmittel.
error-payment_declined-expired_card = Deine Karte ist abgelaufen. Deine Tickets bleiben reserviert. Nimm eine andere Karte.
error-card_limit = Mit diesem Zahlungsmittel wurden schon zu viele Tickets für dieses Event bezahlt. Deine Tickets bleiben reserviert. Nimm ein anderes Zahlungsmittel.
error-too_many_declines = In deinem Netz wurden zu viele Zahlungen abgelehnt. Es wurde nichts abgebucht. Deine Tickets bleiben nur reserviert, bis die Zeit abläuft.
error-payments_unavailable = Wir können gerade keine Zahlungen annehmen. Nichts wurde abgebucht, und deine Tickets bleiben reserviert. Versuche es gleich noch einmal.
error-payment_in_progress = Deine Zahlung läuft noch. Warte einen Moment.
error-wrong_state-type_not_on_sale = Diese Ticketart gibt es nicht mehr. Wähle eine andere.
error-wrong_state-amount_unpayable = Diese Summe lässt sich nicht online zahlen. Wähle mehr oder andere Tickets.
error-wrong_state-discounted = Ermäßigte Tickets lassen sich nicht mit einem Rabattcode kombinieren.
error-wrong_state-payment_started = Eine Zahlung hat begonnen, daher steht die Summe fest. Gib die Tickets frei, um neu zu wählen.
error-wrong_state-too_many_payments = Für diese Bestellung ist keine Zahlung mehr möglich. Gib die Tickets frei und wähle neu.
error-wrong_state-email_unconfirmed = Für mehr Zeit brauchst du ein Konto mit bestätigter E-Mail-Adresse.
invalid-payment_method = Wir konnten dieses Zahlungsmittel nicht verwenden. Es wurde nichts abgebucht. Versuche es noch einmal.

card-pm_test_paypal = fragt nach
exchange-choose = Umtausch: wähle { $count }
exchange-limit = Du tauschst { $limit } um. Entferne eins, um ein anderes zu wählen.
exchange-amounts = Du zahlst jetzt { $paid } und bekommst in ein paar Tagen { $refund } zurück.
exchange-void = { $count ->
        [one] Dein altes Ticket wird ungültig.
       *[other] Deine { $count } alten Tickets werden ungültig.
    }
exchange-deducted = Der Abzug von { $amount } ist schon eingerechnet.
exchange-nothing = { $count ->
        [one] Dein altes Ticket wird ungültig, und du bekommst dafür kein Geld zurück.
       *[other] Deine { $count } alten Tickets werden ungültig, und du bekommst dafür kein Geld zurück.
    }
exchange-no-better = Hatten deine alten Tickets einen höheren Abzug bei Erstattungen, gilt dieser.
error-wrong_state-exchange_count = Wähle so viele Tickets, wie du umtauschst.
invalid-replaces = Deine Tickets lassen sich nicht gegen diesen Termin tauschen. Wähle einen anderen.
exchange-cheaper = Deine neue Auswahl ist { $surplus } günstiger. Diese Differenz erstatten wir nicht.
exchange-surplus = { $count ->
        [one] Enthält { $surplus } Übertrag aus deinem alten Ticket
       *[other] Enthält { $surplus } Übertrag aus deinen alten Tickets
    }
exchange-old-price = { $total }, wie bisher
exchange-log-in = Melde dich an, um den Umtausch fortzusetzen. Hast du als Gast gekauft, öffne den Link in deiner E-Mail und beginne dort.
exchange-other-account = Die Tickets für diesen Umtausch liegen nicht im Konto von { $email }. Melde dich mit dem richtigen Konto an.
exchange-buy = Stattdessen neue Tickets kaufen
exchange-over-limit = Frag für eine andere Preiskategorie an der Kasse. Online lägen deine alten und neuen Tickets zusammen über dem Limit von { $limit } pro Person.
exchange-keeps-seat = Um einen Platz zu behalten, beginne neu und tausche nur die anderen Tickets um.
exchange-needs-code = Gib deinen Code ein, um diese Plätze in einer anderen Preiskategorie zu nehmen.
exchange-other-hold = Andere Tickets reserviert
exchange-release = Freigeben
exchange-waitlist = Die Warteliste gilt nur für neue Käufe. Ein Umtausch ist darüber nicht möglich.
move-choose = { $count ->
        [one] Wähle einen Platz
       *[other] Wähle { $count } Plätze
    }
move-no-offers = Wir können keine anderen Plätze vorschlagen. Suche im Plan nach freien.
move-current = Bisheriger Platz
move-free = Ohne Aufpreis
move-title = { $count ->
        [one] Platz wechseln?
       *[other] Plätze wechseln?
    }
move-area = Bereich wechseln
move-from = Bisher
move-to = Neu
move-text = { $count ->
        [one] Du zahlst nichts. Dein Ticket bekommt einen neuen Code. Der alte gilt nicht mehr, auch nicht auf Papier.
       *[other] Du zahlst nichts. Deine Tickets bekommen neue Codes. Die alten gelten nicht mehr, auch nicht auf Papier.
    }
move-confirm = { $count ->
        [one] Platz wechseln
       *[other] Plätze wechseln
    }
move-instead = Noch frei: { $places }.
error-wrong_state-other_level = Wähle Plätze in derselben Preiskategorie.
error-wrong_state-other_allocation = Diese Tickets stammen aus einem Kontingent. Wähle Plätze darin.
error-wrong_state-same_seats = Die Tickets haben diese Plätze schon. Wähle andere.
