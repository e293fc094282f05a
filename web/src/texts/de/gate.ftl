## The screen

gate-title = Einlass
gate-name = Eingang { $gate }
gate-of = von { $count }
gate-only = Nur { $sections }
gate-only-many = Nur { $count } Bereiche
gate-latecomers = Nacheinlass
gate-automatic = Automatisch
gate-automatic-text = Nur die Termine, die jetzt an der Reihe sind
gate-choice-text = Lass zusätzlich einen früheren Termin ein, bis sein Einlass endet oder der eines anderen beginnt.
gate-chosen = Nacheinlass für { $time } ist auf diesem Handy eingeschaltet.
gate-way = Richtung
gate-way-in = Einlass
gate-way-out = Auslass
gate-checking = Wird geprüft …
gate-state-connecting = Verbindung wird aufgebaut …
gate-state-online = Online
gate-state-ready = Online und bereit für den Offline-Betrieb
gate-state-offline = Offline. Scanne weiter: Dieses Handy entscheidet.
gate-state-unprepared = Offline. Geh einmal online, um die Tickets zu laden.
gate-to-upload = { $count ->
    [one] 1 Scan
   *[other] { $count } Scans
} noch hochzuladen
gate-stuck = Die Scans von Eingang { $gate } ({ $count }) bleiben auf diesem Handy. Öffne einen neuen Link für diesen Eingang, um sie hochzuladen.
gate-cannot-verify = Offline kann dieser Browser nur nach Namen suchen. Für Codes braucht er ein Update und HTTPS.
gate-doors-open = Einlass ab { $time }.
gate-cancelled = Diese Veranstaltung ist abgesagt. Kein Ticket gilt mehr.
gate-doors-closed = Der Einlass ist beendet.
gate-doors-undated = Die Veranstaltung ist verschoben und hat noch keinen neuen Termin.

## The camera

gate-start = Kamera starten
gate-stop = Kamera stoppen
gate-hand-scanner = Oder nimm einen Handscanner. Er funktioniert jederzeit.
gate-only-qr = Diese Kamera liest nur QR-Codes. Alte Tickets mit anderen Barcodes brauchen einen Handscanner.
gate-camera-insecure = Die Kamera braucht HTTPS. Bitte den Veranstalter um einen Link, der mit https:// beginnt.
gate-camera-refused = Der Browser sperrt die Kamera. Erlaube sie in den Einstellungen dieser Website und starte sie neu.
gate-camera-missing = Wir finden an diesem Gerät keine Kamera.
gate-camera-failed = Die Kamera funktioniert nicht. Schließe andere Apps, die sie nutzen, und starte sie neu.

## The answer

gate-admitted = Willkommen
gate-left = Ausgecheckt
gate-refused = Stopp
gate-go-to = Zum Eingang { $gate }
gate-stays-valid = Das Ticket bleibt gültig.
gate-also = Es gilt auch hier: { $gates }.
gate-wrong-date = Falscher Termin
gate-for-date = Für { $date }
gate-seat = Reihe { $row }, Platz { $seat }
gate-valid = Gültiges Ticket
gate-decided-here = Offline geprüft.
gate-not-listed = Offline geprüft. Der Code ist echt, steht aber noch nicht in der Liste dieses Handys.
gate-next = Weiter
gate-undo = Rückgängig
gate-undone = Rückgängig gemacht
gate-undone-place = Rückgängig gemacht: { $place }. Das Ticket gilt wieder.
gate-undo-refused = Nicht rückgängig gemacht: Das Ticket wurde auch anderswo gescannt, oder der Eingang ist geschlossen. Frag den Veranstalter.
gate-in-since = Schon drin seit { $time }, Eingang { $gate }
gate-used-up = { $times ->
    [one] Schon benutzt
   *[other] Schon { $times }-mal benutzt
}
gate-just-admitted = Dieser Eingang hat das Ticket vor wenigen Sekunden eingelassen. Es gilt nur für eine Person.
gate-last-scan = Zuletzt gescannt: { $time }, Eingang { $gate }.

## Refusals: what is wrong, and what to do

gate-no-bad_code = Kein gültiger Code
gate-do-bad_code = Frag nach dem QR-Code des Tickets oder suche nach dem Namen.
gate-no-wrong_event = Für eine andere Veranstaltung
gate-do-wrong_event = Prüfe Titel und Datum auf dem Ticket.
gate-no-wrong_gate = Falscher Eingang
gate-do-wrong_gate = Das Ticket bleibt gültig. Frag den Veranstalter, welcher Eingang für diesen Bereich gilt.
gate-no-no_date = Kein Termin
gate-do-no_date = Diese Serie hat keinen veröffentlichten Termin. Frag den Veranstalter.
gate-no-unknown_ticket = Unbekanntes Ticket
gate-do-unknown_ticket = Schick die Person zur Kasse.
gate-no-void = Erstattet oder storniert
gate-do-void = Dieses Ticket gilt nicht mehr. Schick die Person zur Kasse.
gate-no-transferred = Ersetzt oder weitergegeben
gate-do-transferred = Frag nach dem neuesten Code: Auch ein Platzwechsel ersetzt ihn. Ein angebotenes Ticket muss erst angenommen oder zurückgeholt werden.
gate-no-outside_doors = Zurzeit kein Einlass
gate-do-outside_doors = Bitte den Veranstalter, die Einlasszeiten zu prüfen.
gate-no-already_used = Schon benutzt
gate-do-already_used = Frag nach einem anderen Ticket oder schick die Person zur Kasse.
gate-no-no_reentry = Kein Wiedereinlass
gate-do-no_reentry = Dieses Ticket gilt nur einmal.
gate-no-not_inside = Nicht eingecheckt
gate-do-not_inside = Wechsle zu „Einlass“, um die Person einzulassen.
gate-no-no_data = Offline nicht prüfbar
gate-do-no_data = Dieses Handy hat die Veranstaltung noch nicht geladen. Geh einmal online.
gate-no-unverified = Offline nicht prüfbar
gate-do-unverified = Dieser Browser braucht für Codes eine Verbindung. Suche nach dem Namen.
gate-no-not_stored = Nicht gespeichert
gate-do-not_stored = Gib auf diesem Handy Speicher frei und versuch es noch einmal.
gate-no-failed = Prüfung fehlgeschlagen
gate-do-failed = Scanne noch einmal. Hilft das nicht, lade die Seite neu.
gate-no-link = Tickets mit diesem Handy scannen
gate-do-link = Bitte den Veranstalter um den QR-Code deines Eingangs und öffne ihn mit der Kamera-App. Er steht in der Konsole bei der Veranstaltung unter „Einlass“. Du brauchst kein Konto.
gate-no-expired = Dieser Link ist abgelaufen
gate-do-expired = Bitte den Veranstalter um einen neuen QR-Code, um weiter zu scannen.
gate-no-closed = Dieser Eingang ist geschlossen
gate-do-closed = { gate-do-expired }
gate-no-logged_out = Du bist abgemeldet
gate-do-logged_out = Melde dich mit demselben Konto an, um weiter zu scannen.
gate-no-storage = Dieser Browser kann keine Scans speichern
gate-do-storage = Verlasse den privaten Modus oder gib Speicher frei, und öffne den Link noch einmal.

## The door list and the last scans

gate-find = Namen suchen
gate-search = Name, Platz oder eine Nummer vom Ticket
gate-search-labels = Reihe Platz Beleg
gate-list-age = { $count ->
    [one] 1 Ticket
   *[other] { $count } Tickets
}, Stand { $time }
gate-list-loading = Die Gästeliste wird geladen …
gate-list-missing = Dieses Handy hat noch keine Gästeliste. Geh online, um sie zu laden.
gate-list-deleted = Der Einlass ist beendet, deshalb wurde die Liste von diesem Handy gelöscht.
gate-found = { $count ->
    [0] Niemand gefunden. Versuch einen Teil des Namens oder den Namen des Käufers.
    [one] 1 Ticket
   *[other] { $count } Tickets
}
gate-found-many = { $count } Tickets. Tippe weiter, um die übrigen zu sehen.
gate-no-name = Ohne Namen
gate-account-name = Kein Name auf dem Ticket (Konto: { $name })
gate-receipt = Beleg { $number }
gate-old-order = Alte Bestellung { $number }
gate-let-in = Einlassen
gate-let-out = Auschecken
gate-check-again = Doch versuchen
gate-recent = Letzte Scans
gate-no-scans = Noch keine Scans.
gate-went-in = Einlass { $time }
gate-went-out = Auslass { $time }
gate-not-uploaded = Noch nicht hochgeladen
gate-conflict = Dieser Scan wurde nicht gezählt. Der Veranstalter sieht den Grund.
