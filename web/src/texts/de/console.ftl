# Ids start with "c-", which keeps them apart from those of the shop.

## Header and words that many pages use

c-nav-events = Veranstaltungen
c-nav-orders = Bestellsuche
c-nav-venues = Spielstätten
c-nav-team = Team
c-nav-brand = Marke
c-nav-cluster = Cluster
c-shop = Shop
c-log-in = Melde dich an, um Veranstaltungen zu verwalten.
c-staff-only = Dieses Konto kann keine Veranstaltungen verwalten. Bitte einen Admin, dich ins Team aufzunehmen, oder melde dich mit einem anderen an.
c-cannot-log-in = Anmeldung geht nicht? Cluster prüfen
c-problems = { $count ->
    [one] Ein Problem muss behoben werden
   *[other] { $count } Probleme müssen behoben werden
}
c-emails-lost = { $count ->
    [one] Eine E-Mail wurde
   *[other] { $count } E-Mails wurden
} aufgegeben, weil der Mailserver drei Tage lang gestört war. Sende sie innerhalb von 30 Tagen erneut, sobald er wieder funktioniert.
c-emails-repeat = Alle erneut senden
c-emails-repeated = { $count ->
    [0] Es gab keine E-Mail mehr, die erneut zu senden war.
    [one] Eine E-Mail wird erneut gesendet.
   *[other] { $count } E-Mails werden erneut gesendet.
}
c-actions = Aktionen
c-save = Speichern
c-saved = Gespeichert.
c-change = Ändern
c-remove = Entfernen
c-optional = optional
c-date = Datum
c-no-date = Noch ohne Termin
c-event = Veranstaltung
c-venue = Spielstätte
c-state = Status
c-sold = Verkauft
c-places = Plätze
c-price = Preis
c-prices = Preise
c-ticket = Ticket
c-type = Ticketart
c-full-price = Normalpreis
c-reason = Grund
c-doors = Einlass
c-of = { $part } von { $whole }
c-percent = { $percent } %
c-choose-file = Datei wählen
c-uploading = Wird hochgeladen …
c-state-draft = Entwurf
c-state-published = Noch nicht im Verkauf
c-state-scheduled = Verkauf geplant
c-state-on_sale = Im Verkauf
c-state-sold_out = Ausverkauft
c-state-lent = Nur noch verliehene Plätze
c-state-paused = Pausiert
c-state-closed = Verkauf beendet
c-state-cancelled = Abgesagt
c-state-over = Vorbei

## Errors. Each says what to do.

c-invalid-missing = Fülle das aus.
c-invalid-amount = Gib einen Betrag wie { $example } ein, ohne Tausenderpunkte.
c-invalid-whole = Gib eine ganze Zahl ein, nur mit Ziffern.
c-invalid-percent = Gib einen Prozentsatz von 0 bis 100 ein, mit höchstens { $decimals } Nachkommastellen.
c-invalid-time = Gib Datum und Uhrzeit ein.
c-invalid-skipped = Diese Zeit gibt es vor Ort nicht. Prüfe das Jahr, und ob dann die Uhr umgestellt wird.
c-invalid-in_the_past = Wähle eine Zeit in der Zukunft.
c-invalid-duplicate = Das kommt doppelt vor. Ändere oder entferne eines.
c-invalid-other-address = Diesen Ort gibt es schon mit einer anderen Adresse. Wähle ihn aus der Liste, und korrigiere ihn unter Orte.
c-invalid-after_doors = Erstattungen enden mit dem Einlass. Wähle eine frühere Frist, oder lass das Feld leer.
c-invalid-below_type = Eine Ticketart hat einen festen Betrag über diesem Preis. Senke ihn zuerst, oder schalte sie aus.
c-invalid-no_reduction = Eine Ticketart kann den Preis nur senken. Gib teureren Plätzen im Plan eine eigene Preisstufe.
c-invalid-no_account = Zu dieser Adresse gibt es kein Konto. Bitte die Person, zuerst eines zu erstellen.
c-invalid-guest = Mit dieser Adresse wurde nur als Gast gekauft. Bitte die Person, ein Konto zu erstellen.
c-invalid-unconfirmed = Diese Adresse ist noch nicht bestätigt. Bitte die Person, sie unter Konto, E-Mail zu bestätigen.
c-field-any-field_frozen = Das lässt sich nicht mehr ändern.
c-field-any-not_payable = Diesen Betrag kann der Zahlungsanbieter nicht abbuchen. Gib einen höheren oder runderen ein.
c-field-any-invalid_time = { c-invalid-time }
c-field-any-ambiguous_time = Zu dieser Zeit wird die Uhr umgestellt. Wähle eine andere.
c-field-any-no_such_image = Dieses Bild ist nicht mehr da. Lade es erneut hoch.
c-field-currency = Diese Währung nimmt der Zahlungsanbieter nicht an. Wähle eine andere.
c-field-code-invalid = Verwende 3 bis 40 Buchstaben, Ziffern, Binde- oder Unterstriche, ohne Leerzeichen.
c-field-amount-conflict = Gib entweder einen Prozentsatz oder einen Betrag ein.
c-field-amount-out_of_range = Gib einen Betrag über 0 ein, der sich bezahlen lässt.
c-field-percent_bps = Gib einen Prozentsatz über 0 und bis 100 ein.
c-field-budget = Ein Budget braucht einen Rabatt und muss über 0 liegen.
c-field-until-invalid = Gib eine Zeit nach dem Anfang ein.
c-field-expires_at-invalid = Wähle eine Zeit in der Zukunft. Bei einem Paket darf sie nicht nach dessen Verkaufsende liegen.
c-field-starts_at-invalid = Gib einen anderen Beginn als den bisherigen ein.
c-field-any-too_early = Der Verkauf würde enden, bevor er beginnt. Wähle eine spätere Zeit oder öffne ihn früher.
c-field-ends_at-out_of_range = Das Ende muss nach dem Beginn liegen, höchstens 366 Tage später.
c-field-on_sale_at-too_late = Der Verkauf muss beginnen, bevor er endet.
c-field-on_sale_at-field_frozen = Der Verkauf hat begonnen. Pausiere oder schließe ihn stattdessen.
c-field-sales_end_at-too_late = Der Verkauf muss enden, bevor der Einlass schließt oder das Paket nicht mehr verkauft wird.
c-field-sales_end_at-in_the_past = Das Verkaufsende läge in der Vergangenheit. Lege in den Einstellungen ein späteres fest.
c-field-refunds-field_frozen = Es sind Tickets gehalten oder verkauft, daher können die Bedingungen für Erstattungen nur besser werden.
c-field-exchange-field_frozen = Es sind Tickets gehalten oder verkauft, daher können die Bedingungen für den Umtausch nur besser werden.
c-field-hold_ttl_s = Gib 2 bis 30 Minuten ein.
c-field-doors_before_s = Der Einlass muss öffnen, bevor er schließt, und höchstens 30 Tage vor dem Beginn.
c-field-doors_after_s = { c-field-doors_before_s }
c-field-entry = { c-field-doors_before_s }
c-field-times = Gib mindestens 1 ein.
c-field-bundle-until = Wähle eine Zeit in der Zukunft, spätestens den Beginn des ersten Termins. Ein beendetes Paket lässt sich nicht wieder verkaufen.
c-field-bundle-dates = Die Termine müssen veröffentlicht sein, noch bevorstehen und Saalplan und Währung teilen.
c-field-color = Gib eine Farbe wie #1e4dd8 ein.
c-field-opened_before = Wähle eine Zeit, die nicht in der Zukunft liegt.
c-field-closes_at = Wähle eine Zeit in der Zukunft, vor dem Verkaufsende.
c-field-identities = Wähle mindestens einen Weg zum Anstellen.
c-error-version_mismatch = Jemand hat das inzwischen geändert. Lade die Seite neu, um die Änderung zu sehen.
c-colleague-won = Jemand aus dem Team hat das inzwischen geändert, daher wurde nichts gespeichert. Das Formular zeigt jetzt den neuen Stand. Prüfe ihn und speichere erneut.
c-colleague-value = Inzwischen geändert.
c-colleague-set = Jemand aus dem Team hat das inzwischen zu „{ $value }“ geändert. Speichere erneut, um es zu ersetzen.
c-colleague-cleared = Jemand aus dem Team hat das inzwischen entfernt. Speichere erneut, um es trotzdem zu setzen.
c-error-workbook_too_large = Das ist zu viel für eine Tabelle, die höchstens 1.048.576 Zeilen hat. Wähle weniger aus, oder bitte den Betreiber um eine CSV-Datei.
c-error-payload_too_large = Das ist zu groß. Wähle eine kleinere Datei.
c-error-seat_unavailable = Einige dieser Plätze sind nicht mehr frei. Wähle andere.
c-error-hold_expired = Die Zeit ist um. Gib die Plätze frei und wähle sie noch einmal.
c-error-wrong_state-void = Diese Tickets sind schon erstattet. Lade die Seite neu.
c-error-wrong_state-amount_too_high = Das ist mehr, als noch erstattet werden kann. Gib einen kleineren Betrag ein.
c-error-wrong_state-amount_unpayable = Der Zahlungsanbieter nimmt diesen Betrag nicht an. Gib einen runderen ein.
c-error-wrong_state-too_many_refunds = Diese Bestellung hat zu viele Teilerstattungen. Erstatte den ganzen Rest.
c-error-wrong_state-nothing_owed = Für diese Bestellung ist nichts mehr offen. Lade die Seite neu.
c-error-wrong_state-no_email = Zu dieser Bestellung gibt es keine E-Mail-Adresse. Drucke die Tickets stattdessen.
c-error-wrong_state-type_not_on_sale = Diese Ticketart gibt es nicht mehr. Wähle eine andere.
c-error-wrong_state-reserved = Diese Plätze sind schon auf einen Namen reserviert.
c-error-wrong_state-too_many_reservations = Dieser Termin hat zu viele Reservierungen. Verkaufe zuerst eine oder gib sie frei.
c-error-wrong_state-not_used = Dieses Ticket hat keinen Scan, der sich zurücknehmen lässt.
c-error-wrong_state-doors_closed = Der Einlass für diesen Termin ist beendet.
c-error-wrong_state-disputed = Die Zahlung ist angefochten. Warte auf die Entscheidung der Bank.
c-error-wrong_state-used = Ein Ticket wurde gescannt. Nimm zuerst den Scan zurück.
c-error-wrong_state-offered = Ein Ticket ist jemandem angeboten. Das Angebot muss zuerst zurückgezogen werden.
c-error-wrong_state-event_cancelled = Diese Veranstaltung ist abgesagt.
c-error-wrong_state-too_many_codes = Der Code dieses Tickets wurde zu oft ersetzt.
c-error-wrong_state-payment_too_old = Die Zahlung ist zu alt für eine Erstattung online. Zahle auf anderem Weg zurück.
c-error-wrong_state-bundle_ticket = Mit dem Ticket eines Pakets geht das nicht. Öffne die Bestellung eines seiner Termine.
c-error-wrong_state-tickets_pending = Die Tickets für einige Termine sind noch nicht fertig. Versuche es gleich noch einmal.
c-error-wrong_state-exchange_pending = Der Umtausch dieser Tickets ist noch nicht abgeschlossen. Versuche es gleich noch einmal.
c-error-wrong_state-patch-capacity = Diese Kapazität geht nicht. Sie kann nicht unter den verkauften, gehaltenen und zurückgelegten Plätzen liegen, und die eines Pakets kann nicht wachsen.
c-error-wrong_state-post-promo = Die Veranstaltung hat diesen Code schon, oder zu viele Codes. Mit einer Warteschlange muss ein Vorverkaufscode außerdem zurückgelegte Plätze freischalten.
c-error-wrong_state-patch-promo = Keine Grenze darf unter dem liegen, was schon genutzt ist. Mit einer Warteschlange muss ein Vorverkaufscode außerdem zurückgelegte Plätze freischalten.
c-error-wrong_state-post-allocation = Einige dieser Plätze sind nicht unter diesem Namen zurückgelegt, oder die Veranstaltung hat zu viele solche Namen.
c-error-wrong_state-post-block = Ein Platz ist auf einen Namen reserviert. Gib ihn zuerst an der Kasse frei.
c-error-wrong_state-post-give-back = Keiner dieser Plätze ist im Paket frei, oder es ist beendet und gibt sie von selbst zurück.
c-error-wrong_state-post-gate = Es gibt zu viele Eingänge, oder zu viele Handys an diesem. Schließe zuerst einen Eingang.
c-error-wrong_state-post-queue = Das lässt die Warteschlange jetzt nicht zu. Eine Veranstaltung hat nur eine Auslosung, jeder Vorverkaufscode muss zurückgelegte Plätze freischalten, und wer ansteht, muss eingelassen sein, bevor sie entfernt wird.
c-error-wrong_state-patch-queue = Das frühe Anstellen ist beendet, oder sein Ende wurde zu oft verschoben.
c-error-wrong_state-post-suspend = Du kannst dein eigenes Konto nicht sperren.
c-error-wrong_state = Das geht jetzt nicht. Lade die Seite neu, um zu sehen, was sich geändert hat.
c-error-invalid_sale_transition = Der Verkauf hat inzwischen einen anderen Stand. Lade die Seite neu, um ihn zu sehen.

## Events

c-first-event = Erstelle deine erste Veranstaltung
c-first-event-text = Es braucht nur Name, Termin, Spielstätte und Preis. Niemand sieht sie, bevor du sie veröffentlichst.
c-new-event = Neue Veranstaltung
c-revenue = Umsatz
c-when-upcoming = Kommende
c-when-past = Vergangene
c-none-upcoming = Keine kommenden Veranstaltungen. Erstelle eine, oder dupliziere eine vergangene.
c-none-past = Veranstaltungen erscheinen hier, wenn ihr Einlass beendet ist.
c-none-published = Veranstaltungen erscheinen hier, sobald sie veröffentlicht sind.
c-attention = Zu erledigen
c-incident-refund_failed = { $count ->
    [one] 1 Erstattung steht noch aus.
   *[other] { $count } Erstattungen stehen noch aus.
}
c-incident-disputed = { $count ->
    [one] 1 Zahlung wird
   *[other] { $count } Zahlungen werden
} angefochten. Antworte bei deinem Zahlungsanbieter.
c-import = Liste importieren
c-import-text = Eine Tabelle kann diese Spalten haben, und eine für jede Preisstufe, etwa „Preis Parkett“. Was ihr fehlt, kannst du eintragen. Die Veranstaltungen werden Entwürfe, die du erst prüfen kannst. Ein zweiter Import derselben Datei legt nichts doppelt an.
c-import-missing = Fülle nur aus, was in deiner Datei fehlt. Es gilt für alle Zeilen ohne eigenen Wert.
c-import-publish = Diese Veranstaltungen veröffentlichen
c-import-published = Die Veranstaltungen sind veröffentlicht, sofern sie nicht unten genannt sind.
c-import-again = Erneut importieren
c-date-order = Ein Datum wie 01/05/2031 bedeutet
c-order-none = Meine Datei hat keine solchen Daten
c-order-dmy = 1. Mai
c-order-mdy = 5. Januar
c-drop-csv = Ziehe eine Tabelle hierher (.xlsx oder CSV).
c-imported = { $created ->
    [one] 1 Entwurf
   *[other] { $created } Entwürfe
} erstellt. { $existing } gab es schon.

## Venues

c-add-venue = Spielstätte hinzufügen
c-city = Stadt
c-address = Adresse
c-zone-fixed = Das würde die Uhrzeiten der Veranstaltungen ändern. Lege den Ort mit der richtigen Zeitzone neu an und wähle ihn in den Einstellungen jeder Veranstaltung. Die Ortszeiten bleiben dann gleich.
c-time-zone = Zeitzone
c-no-venues = Noch keine Spielstätten. Du kannst auch beim Erstellen einer Veranstaltung eine anlegen.

## Team

c-admins-only = Nur Admins können das Team sehen und ändern. Bitte einen, jemanden aufzunehmen.
c-you = Du
c-role = Rolle
c-role-coordinator = Koordination
c-role-coordinator-text = verwaltet alle Veranstaltungen, verkauft und erstattet
c-role-seller = Kasse
c-role-seller-text = verkauft vor Ort, findet Bestellungen und scannt
c-role-gate = Einlass
c-role-gate-text = scannt nur Tickets
c-role-operator = Betrieb
c-role-operator-text = verwaltet auch den Cluster
c-role-admin = Admin
c-role-admin-text = verwaltet auch das Team
c-role-customer = Kein Zugang
c-role-customer-text = verlässt das Team
c-add-colleague = Jemanden aufnehmen
c-add-colleague-text = Die Person erstellt zuerst ein Konto unter { $url } und bestätigt unter Konto ihre Adresse. Am Einlass braucht niemand ein Konto.
c-give-access = Zugang geben
c-colleague-added = { $email } hat ab der nächsten Anmeldung Zugang.
c-login = Anmeldung mit
c-factor = Zweiter Faktor
c-factor-enabled = Passwort und zweitem Faktor
c-factor-none = Passwort
c-factor-required = Zweiter Faktor fehlt
c-factor-first = Schütze dein Konto
c-factor-first-text = Für deine Rolle reicht ein Passwort nicht. Verbinde eine Authenticator-App auf deinem Handy, dann öffnet sich die Konsole.
c-remove-factor = Faktor entfernen
c-remove-factor-text = Wer das Passwort von { $email } kennt, kann sich dann anmelden und einen neuen zweiten Faktor einrichten. Prüfe persönlich oder am Telefon, ob die Bitte echt ist.
c-suspended = Gesperrt
c-suspend = Sperren
c-suspend-text = { $email } kann sich nicht mehr anmelden. Die Sitzungen und API-Schlüssel des Kontos enden.
c-unsuspend = Entsperren
c-unsuspend-text = { $email } kann sich wieder anmelden.
c-find-account = Ein Konto sperren
c-find-account-text = Finde ein beliebiges Konto über seine Adresse, um es zu sperren oder zu entsperren.
c-find = Konto suchen
c-no-account = Kein Konto hat diese Adresse.

## Cluster

c-verdict-operational = Buchungen funktionieren
c-verdict-degraded = Nicht alle Knoten arbeiten fehlerfrei
c-verdict-no_quorum = Kein Quorum: Fans können stöbern, aber nicht buchen
c-verdict-partial_quorum = Einige Veranstaltungen oder Konten sind nicht erreichbar
c-verdict-disks_full = Die Platten sind voll: Schaffe Platz, um wieder zu verkaufen
c-verdict-upgrading = Kein Verkauf, bis auf allen Knoten die neue Version läuft
c-verdict-standby = Wiederhergestellt, wartet auf die Aktivierung
c-verdict-restoring = Zahlungen werden nach einer Wiederherstellung geprüft
c-verdict-no_payment_provider = Kein Zahlungsanbieter: Online gibt es nur kostenlose Tickets
c-nodes-down = { $down ->
    [0] Alle Knoten antworten.
    [one] 1 von { $all } Knoten antwortet nicht. Starte ihn, oder prüfe sein Netzwerk.
   *[other] { $down } von { $all } Knoten antworten nicht. Starte sie, oder prüfe das Netzwerk.
} Das ist die Sicht von Knoten { $node }.
c-node = Knoten { $node }
c-nodes = Knoten
c-groups = Gruppen
c-version = Version
c-ready = Bereit
c-unreachable = Antwortet nicht
c-no-quorum = kein Quorum
c-no-replica = nicht erreichbar
c-groups-lost = Kein Knoten mit diesen Gruppen antwortet: { $groups }.
c-front = Frontknoten
c-shard = Shard { $shard }
c-group-catalog = Katalog
c-group-events = Veranstaltungen
c-group-users = Konten
c-replica-leader = Leader
c-replica-follower = Follower
c-replica-learner = Learner
c-replica-candidate = Kandidat
c-replica-stopped = Gestoppt
c-lag = { $lag } zurück
c-last-backup = Letzte Sicherung: { $date }.
c-no-backup-yet = Es gibt noch keine Sicherung.
c-no-backups = Sicherungen sind nicht eingerichtet.
c-with-token = Mit einem Token öffnen
c-with-token-text = Solange die meisten Knoten ausgefallen sind, kann sich niemand anmelden. Führe diesen Befehl auf einem Knoten aus, und füge die Ausgabe ein.
c-token = Token
c-show-cluster = Cluster anzeigen
c-bad-token = Dieses Token ist abgelaufen oder hat nicht die Rolle „operator“. Erzeuge mit dem Befehl oben ein neues.

c-incident-exchange_refused = { $count ->
        [one] Ein Umtausch ist fehlgeschlagen. Beide Bestellungen sind bezahlt.
       *[other] { $count } Umtausche sind fehlgeschlagen. Jeweils beide Bestellungen sind bezahlt.
    }
c-error-upgrading = Das geht erst, wenn das Upgrade mit „boxoffice cluster finalize“ abgeschlossen ist.

## The programme on the house's website

c-website = Deine Website
c-website-text = Zeige dein Programm auf deiner eigenen Website. Die Liste bleibt von selbst aktuell und führt zum Shop.
c-website-tag = HTML-Code
c-website-tag-text = Füge ihn dort ein, wo die Liste erscheinen soll. Sie übernimmt Schrift und Sprache der Seite.
c-website-link = Programm und Tickets
c-website-copy = Code kopieren
c-website-copied = Code kopiert.

## The search for orders in all events

c-order-search-text = Findet die Bestellungen einer Person in allen Veranstaltungen, auch vergangene und solche als Gast oder an der Kasse.
c-order-search-field = E-Mail-Adresse oder eine Nummer von Ticket oder Beleg
c-order-search = Suchen
c-order-search-invalid = Gib die ganze E-Mail-Adresse oder die ganze Nummer von Beleg, Bestellung oder Ticket ein. Nach Name oder Platz suchst du in den Bestellungen der Veranstaltung.
c-newest-orders = Das sind die neuesten { $count } Bestellungen.
c-no-order-at = Keine Bestellung hat diese Adresse. Prüfe die Schreibweise oder frage nach einer anderen Adresse. Ein übertragenes Ticket steht in der Bestellung der Person, die es gekauft hat.
c-no-order-with = Keine Bestellung hat diese Nummer. Prüfe sie oder suche nach der E-Mail-Adresse.

## The brand

c-house-name = Name deines Hauses
c-house-name-text = Fans sehen ihn im Shop und im Tab des Browsers, in E-Mails, auf Tickets und in ihrer Wallet.
c-house-name-now = Bis du einen Namen speicherst, heißt dein Haus „{ $name }“.
c-house-name-remove = Lass das Feld leer, damit der Name aus den Einstellungen des Betreibers gilt.
c-house-name-save = Namen speichern
c-logo = Logo
c-logo-text = Fans sehen es sofort im Shop und als dessen Symbol, auf der Warteseite, in E-Mails und auf Tickets. Am besten wirkt ein transparenter Hintergrund.
c-logo-drop = Ziehe ein SVG, PNG, JPEG oder WebP hierher.
c-logo-light = Das Logo im hellen Modus
c-logo-dark = Das Logo im dunklen Modus
c-logo-remove = Logo entfernen
c-logo-unusable = Diese Datei ist leer, zu groß oder kein Bild. Exportiere das Logo als PNG mit transparentem Hintergrund und höchstens 10 MB.
c-color = Farbe
c-color-text = Für Schaltflächen und als Akzent auf Seiten, in E-Mails und auf Tickets. Text bleibt bei jeder Farbe lesbar. Veranstaltungen behalten ihre eigenen Farben.
c-color-code = Farbcode
c-color-pick = Farbe wählen
c-color-invalid = Wähle eine Farbe oder gib ihren Code ein, zum Beispiel #c8102e.
c-color-remove = Farbe entfernen
