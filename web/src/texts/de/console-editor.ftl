# Ids start with "c-", which keeps them apart from those of the shop.

## The event and its venue

c-event-name = Name der Veranstaltung
c-start = Beginn
c-end = Ende
c-zone-text = In der Ortszeit ({ $zone }).
c-where = Wo sie stattfindet
c-new-venue = Eine neue Spielstätte
c-venue-name = Name der Spielstätte
c-currency = Währung
c-publish = Veröffentlichen
c-publish-and-sell = Veröffentlichen und verkaufen
c-draft-empty = Wird beim Tippen gespeichert.
c-draft-kept = Bleibt auf diesem Gerät, bis alles ausgefüllt ist.
c-draft-saving = Wird gespeichert …
c-draft-saved = Entwurf gespeichert. Im Shop ist er noch nicht zu sehen.
c-delete-draft = Entwurf löschen
c-delete-draft-text = „{ $name }“ wird endgültig gelöscht. Die Spielstätte bleibt.
c-buyers-view = So sieht es im Shop aus
c-your-event = Deine Veranstaltung
c-duplicate = Termine hinzufügen
c-duplicate-text = Jeder Termin wird eine Veranstaltung mit den aktuellen Preisen, Bedingungen, Kapazitäten und Sperren. Codes und Warteschlange werden nicht kopiert. Zurückgelegte Sitzplätze werden gesperrt, zurückgelegte Stehplätze gehen in den Verkauf.
c-duplicate-unsaved = Deine letzten Änderungen sind nicht gespeichert und würden in den Kopien fehlen. Vervollständige zuerst das Formular.
c-add-date = Termin hinzufügen
c-remove-date = Entfernen
c-publish-copies = Sofort veröffentlichen
c-create-copies = { $count ->
    [one] 1 Termin
   *[other] { $count } Termine
} erstellen

## The plan

c-plan = Saalplan
c-plan-kept = Gespeicherter Plan
c-plan-venue = Plan der Spielstätte
c-plan-standing = Stehplätze
c-plan-rows = Reihen
c-plan-file = Datei
c-capacity = Anzahl der Plätze
c-capacity-text = Das kannst du später ändern, auch während des Verkaufs.
c-use-plan = Diesen Plan verwenden
c-plan-places = { $places } Plätze
c-level-places = { $places ->
    [one] 1 Platz
   *[other] { $places } Plätze
}
c-drop-plan = Ziehe einen Plan aus pretix, seats.io oder boxoffice hierher.
c-plan-not-json = Diese Datei ist kein Saalplan. Exportiere ihn als JSON aus pretix oder seats.io, oder tippe ihn unter „Reihen“ ein.
c-plan-refused = Diese Datei ist so nicht verwendbar. Korrigiere Folgendes, und lade sie erneut hoch.
c-renumber = Diese Plätze neu nummerieren
c-stalls = Parkett
c-standard = Standard
c-edit-plan = Kopie dieses Plans bearbeiten
c-edit-plan-text = Veröffentlichte Veranstaltungen behalten ihren Plan. Ein geänderter Plan hat keine gesperrten Plätze.
c-plan-not-editable = Dieser Plan stammt nicht aus der Tabelle und lässt sich hier nicht bearbeiten. Verwende ihn unverändert, lade eine geänderte Datei hoch, oder tippe ihn unter „Reihen“ ein.
c-rows-text = Eine Zeile beschreibt Reihen von der Bühne nach hinten, etwa 1-10 oder A-H, J-K, oder einen Stehbereich. Für einen anderen Preis in einem Bereich oder einer Reihe nimm eine weitere Zeile mit demselben Bereich und einer anderen Preisstufe.
c-numbering-text = „Ungerade links“ zählt von der Mitte aus: 5, 3, 1, 2, 4, 6. Ein Gang liegt rechts von dem Platz, den du nennst.
c-side-text = „Links“ und „Rechts“ liegen neben dem Parkett, mit Blick zur Bühne. Zwei Hälften teilen sich die Mitte.
c-side-centre = Mitte
c-side-left = Links
c-side-right = Rechts
c-side-left-half = Linke Hälfte
c-side-right-half = Rechte Hälfte
c-numbering-all = Sitze 1, 2, 3
c-numbering-odd-left = Ungerade links
c-numbering-odd-right = Ungerade rechts
c-numbering-odd = Nur ungerade
c-numbering-even = Nur gerade
c-numbering-standing = Stehbereich
c-column-side = Seite
c-column-numbering = Plätze
c-column-places = Anzahl der Plätze
c-column-section = Bereich
c-column-row = Reihe
c-column-first = Erster Platz
c-column-last = Letzter Platz
c-column-gaps = Gang nach
c-column-level = Preisstufe
c-cell = { $column }, Zeile { $line }
c-add-line = Zeile hinzufügen
c-insert-line = Zeile unter Zeile { $line } einfügen
c-remove-line = Zeile { $line } entfernen
c-drawing-text = { $places } Plätze. Ein Klick macht einen Rollstuhlplatz (Quadrat), ein zweiter einen Begleitplatz (Umriss).
c-invalid-plan = Lade einen Plan hoch, oder wähle eine andere Art von Saalplan.
c-invalid-numbers = Gib für Gänge Platznummern dieser Zeile ein, etwa 4, 12, oder nichts.
c-invalid-odd = Gib eine ungerade Platznummer ein.
c-invalid-even = Gib eine gerade Platznummer ein.
c-invalid-outwards = Diese Plätze zählen von der Mitte aus. Gib zuerst die kleinste Nummer ein.
c-invalid-standing = Gib 1 bis { $most } Plätze ein, nur mit Ziffern.
c-invalid-same-area = Eine andere Zeile hat diesen Namen. Gib jedem Stehbereich einen eigenen.
c-invalid-two-sides = Dieser Bereich liegt schon auf einer anderen Seite. Wähle diese Seite oder einen anderen Namen.
c-invalid-long-row = Nimm höchstens { $most } Plätze.
c-invalid-rows = Schreibe 1-10, A-K oder AA-DD, oder Namen mit Kommas dazwischen.
c-invalid-many-rows = Nimm höchstens { $most } Reihen pro Zeile.
c-invalid-same-seat = Reihe { $row } hat diese Plätze schon. Ändere Reihe oder Plätze.

## Picture and description

c-fold-about = Bild und Text
c-about-text = Ohne Bild zeichnen wir ein Plakat.
c-about-picture = Mit deinem Bild.
c-drop-picture = Ziehe ein Bild hierher.
c-remove-picture = Bild entfernen
c-category = Kategorie
c-colours = Farben
c-palette-vermilion = Zinnober
c-palette-petrol = Petrol
c-palette-indigo = Indigo
c-palette-forest = Waldgrün
c-palette-black = Schwarz
c-palette-wine = Weinrot
c-palette-cobalt = Kobalt
c-palette-rose = Rosa
c-description = Beschreibung
c-performers = Mitwirkende
c-performers-text = Ein Name pro Zeile.
c-age = Mindestalter
c-organiser = Veranstalter
c-organiser-email = E-Mail für Fragen

## Ticket types and tax

c-fold-types = Ticketarten
c-no-types = Alle zahlen den Normalpreis.
c-types-text = Eine Ticketart senkt den Preis. Alle können sie wählen, lass also am Einlass einen Nachweis prüfen. Nimm für Barzahlung feste Beträge: Ein Anteil kann Preise wie 16,08 ergeben.
c-no-reduction = Nicht möglich: über dem Normalpreis
c-share-of-price = { $percent } % des Preises
c-child = Kind
c-companion = Begleitperson bei Behinderung
c-companion-note = Nachweis der Behinderung zeigen lassen
c-add-child = Kind, 50 %
c-add-companion = Begleitperson bei Behinderung, kostenlos
c-add-other = Andere Art hinzufügen
c-type-unit = Zahlt
c-unit-percent = Einen Anteil des Preises
c-unit-amount = Einen festen Betrag
c-type-value = Wie viel
c-type-most = Max. pro Kauf
c-type-note = Hinweis für den Einlass
c-type-note-example = Etwa „Ausweis prüfen“
c-type-accompanied = Nur zusammen mit einem anderen Ticket
c-type-accompanied-text = Die Ermäßigung darf nicht höher sein als dessen Normalpreis. Eine kostenlose Art gibt es einmal pro Kauf, wenn du nicht mehr einträgst.
c-type-tied = Nur für Begleitplätze
c-type-tied-text = Online lässt sie sich nur für einen Platz wählen, der im Plan ein Begleitplatz ist. Die Kasse kann sie für jeden vergeben.
c-type-active = Im Shop wählbar
c-fold-questions = Namen und Fragen
c-names-on = Auf jedem Ticket steht ein Name
c-names-hint = Die Namen werden beim Bezahlen abgefragt. Der Einlass sieht sie und kann danach suchen.
c-names-on-text = Tickets mit Namen.
c-names-off-text = Tickets ohne Namen.
c-questions-count = { $count ->
    [0] Keine Fragen.
    [one] 1 Frage.
   *[other] { $count } Fragen.
  }
c-questions-text = Bis zu { $most } Fragen, den Namen mitgezählt. Den Wortlaut einer veröffentlichten Frage kannst du korrigieren. Für eine neue Bedeutung brauchst du eine neue Frage.
c-question-reworded = Bisherige Antworten bleiben bei dieser Frage. Willst du etwas anderes fragen, schalte sie aus und füge eine neue hinzu.
c-question-up = Nach oben
c-question-down = Nach unten
c-add-question = Frage hinzufügen
c-question = Frage
c-question-kind = Antwort
c-question-kind-text = Kurzer Text
c-question-kind-choice = Auswahl
c-question-kind-checkbox = Häkchen
c-question-per = Gefragt wird
c-question-per-order = Pro Bestellung
c-question-per-ticket = Pro Ticket
c-question-choices = Mögliche Antworten, eine pro Zeile
c-question-required = Pflichtfeld
c-question-active = Beim Bezahlen fragen
c-invalid-choices = Gib 2 bis 20 verschiedene Antworten ein.
c-fold-tax = Steuer
c-no-tax = Es wird keine Steuer ausgewiesen.
c-tax-included = Die Preise enthalten { NUMBER($percent, maximumFractionDigits: 4) } % Steuer.
c-tax-rate = Steuersatz
c-tax-text = Deine Preise enthalten sie. Belege und Berichte weisen sie aus. Frühere Bestellungen behalten ihren Satz.
c-fold-fee = Buchungsgebühr
c-no-fee = Die Preise enthalten keine Gebühr.
c-fee-included = Jedes Ticket enthält eine Gebühr von { $fee }.
c-fee-text = Die Gebühr ist ein Teil deiner Preise, Käufer zahlen also nichts zusätzlich. Berichte trennen sie vom Künstleranteil. Frühere Bestellungen behalten ihre Gebühr.
c-fee-fixed = Betrag pro Ticket
c-fee-percent = Anteil am Preis
c-fee-tax = Steuersatz der Gebühr
c-fee-tax-text = Wenn leer, der Satz der Tickets.
c-fee-split = { $rest } + { $fee } Gebühr

## Sale, refunds and entry

c-fold-sale = Verkauf
c-opening = Der Verkauf beginnt
c-opening-now = Mit der Veröffentlichung
c-opening-at = Zu einer festen Zeit
c-opening-hand = Wenn ich ihn öffne
c-opening-now-text = Beginnt mit der Veröffentlichung.
c-opening-at-text = Beginnt { $date }.
c-opening-hand-text = Du öffnest ihn selbst.
c-sale-ends = Endet zum Beginn.
c-sale-ends-at = Endet { $date }.
c-sale-limit = { $limit ->
    [0] Kein Limit
    [one] 1 Ticket
   *[other] Bis zu { $limit } Tickets
} pro Konto oder Gast.
c-opens = Beginnt am
c-ends = Der Online-Verkauf endet
c-ends-text = Wenn leer, zum Beginn der Veranstaltung.
c-limit = Tickets pro Konto oder Gast
c-limit-text = Das Limit gilt für ein Konto oder eine Gastsitzung. Davon kann man beliebig viele anlegen, auch mit demselben Postfach. Eine Karte bezahlt höchstens das Doppelte des Limits. Nur mit einer Warteschlange gilt es auch pro Person.
c-empty-unlimited = Ein leeres Feld bedeutet kein Limit.
c-minutes = Minuten zum Bezahlen
c-offer-minutes = Minuten zum Bezahlen eines Angebots der Warteliste
c-automatic = Automatisch
c-offer-text = Gilt, sobald mehr als die Hälfte der Plätze verkauft ist. Bis dahin hält ein Angebot so lange wie jede Reservierung. Wenn leer: ein Zwölftel der restlichen Verkaufszeit, von 30 Minuten bis 24 Stunden. Ein Tag hat 1.440 Minuten.
c-invalid-offer = Gib 2 bis 10080 Minuten (7 Tage) ein, oder lass das Feld leer.
c-orphans = Es dürfen keine einzelnen Plätze zwischen anderen frei bleiben
c-fold-refunds = Erstattungen
c-who = Wer erstatten kann
c-who-hint = Nach dem ersten Verkauf kannst du diese Bedingungen nur noch verbessern.
c-who-staff = Nur das Team
c-who-buyer = Käufer selbst
c-who-nobody = Keine Erstattungen
c-who-staff-text = Käufer bitten dich um eine Erstattung.
c-who-buyer-text = Tickets lassen sich selbst zurückgeben, längstens bis zum Einlass.
c-who-nobody-text = Käufer lesen, dass es keine Erstattungen gibt. Dein Team kann trotzdem erstatten.
c-refund-hours = Frist, in Stunden vor Beginn
c-refund-hours-text = Wenn leer, und spätestens, zu Beginn des Einlasses.
c-keep-share = Abzug vom Preis
c-keep-fixed = Weiterer Abzug pro Ticket
c-fold-entry = Einlass
c-doors-text = Einlass ab { $minutes } Minuten vor Beginn.
c-doors-before = Einlass ab, Minuten vor Beginn
c-doors-after = Einlass bis, Minuten nach Beginn
c-doors-after-text = Wenn leer, bis zum Ende. Ohne Ende 12 Stunden.
c-reentry = Wiedereinlass
c-reentry-none = Ein Ticket gilt einmal
c-reentry-out_then_in = Man kann hinaus und wieder hinein
c-reentry-daily = Ein Ticket gilt an jedem Tag, wie bei einem Festival
c-reentry-times = Ein Ticket gilt mehrmals
c-times = Wie oft
c-transfer = Tickets können weitergegeben werden

## Dynamic prices

c-fold-pricing = Dynamische Preise
c-prices-fixed = Die Preise bleiben, wie sie sind.
c-prices-move = Die Preise ändern sich im Verkauf. Der Shop zeigt ihre Spanne.
c-policy-fixed = Fest
c-policy-tiers = In Phasen
c-policy-scarcity = Nach Knappheit
c-policy-demand = Alte Regel
c-policy-tiers-text = Eine Phase endet, sobald ihre Tickets verkauft sind oder ihre Zeit abläuft. Gib eines oder beides ein. Die Zeiten verschieben sich mit dem Beginn.
c-policy-scarcity-text = Der Preis steigt, wenn die Tickets früh knapp werden, und kehrt zu deinem Preis zurück, wenn der Verkauf nachlässt.
c-tiers = Phasen
c-tier-early = Early Bird
c-tier-regular = Vorverkauf
c-tier-door = Abendkasse
c-tier-number = Phase { $number }
c-tier-current = In Phasen: { $name }{ $left ->
    [0] {""}
   *[other] , noch { $left }
}
c-tier-places = Tickets zu diesem Preis
c-tier-until = Bis
c-tier-applies = Gilt für
c-tier-by-count = { $places ->
    [one] 1 Ticket
   *[other] { $places } Tickets
  }
c-tier-by-time = Käufe bis { $date }
c-tier-by-both = { $places ->
    [one] 1 Ticket
   *[other] { $places } Tickets
  }, bis { $date }
c-tier-rest = Alle übrigen Tickets
c-add-tier = Phase hinzufügen
c-add-door-price = Abendkassenpreis hinzufügen
c-floor = Niedrigster Preis
c-ceiling = Höchster Preis
c-may-fall = Bei langsamem Verkauf unter meinen Preis gehen
c-rush-needs-queue = Wenn du einen Ansturm erwartest, richte vor dem Verkaufsstart eine Warteschlange ein. Ohne sie erhöhen nur bezahlte Tickets den Preis, und alle können reserviert sein, bevor er steigt.
c-invalid-tier-end = Gib mindestens 1 Ticket ein, oder lass das Feld leer und gib eine Zeit ein.
c-invalid-tier-order = Gib eine Zeit nach denen der früheren Phasen ein.
c-invalid-floor = Gib mehr als 0 und höchstens deinen Preis ein.
c-invalid-ceiling = Gib mindestens deinen Preis ein.
c-invalid-free = Ein Preis von 0 kann nicht steigen. Gib einen höheren Preis ein, oder nutze Phasen.
c-chart-later = Hier erscheint ein Diagramm, sobald der Entwurf vollständig ist.
c-price-chart = Der Preis bei starkem, erwartetem und langsamem Verkauf
c-sells-popular = Stark
c-sells-popular-text = nach einem Drittel der Zeit ausverkauft
c-sells-expected = Erwartet
c-sells-expected-text = am Ende ausverkauft
c-sells-slow = Langsam
c-sells-slow-text = zur Hälfte verkauft
c-preview-text = Jedes Beispiel beginnt ohne Verkäufe und nimmt an, dass alle den vollen Preis zahlen.

c-fold-exchange = Umtausch
c-exchange-off-text = Nur an der Kasse.
c-exchange-on-text = Online möglich.
c-exchange-on = Umtausch gegen andere Plätze oder Termine erlauben
c-exchange-hint = Andere Plätze desselben Termins und derselben Preisstufe sind kostenlos. Sonst wird neu bezahlt und dann erstattet, die Kosten des Zahlungsanbieters fallen also zweimal an. Nach dem ersten Verkauf lassen sich diese Bedingungen nur verbessern.
c-exchange-hours = Wenn leer, und spätestens, eine Stunde vor dem Einlass.
c-exchange-deduction = Abzug pro Ticket
c-invalid-near_doors = Die Frist muss mindestens eine Stunde vor dem Einlass enden.
c-invalid-before_opening = Die Frist muss nach dem Verkaufsstart enden.
c-invalid-no_presale = Ein Presale muss vor dem Verkauf beginnen, und der Verkauf braucht eine feste Startzeit.
c-deadline-timed = Die Frist ist ein Zeitpunkt, der sich mit dem Beginn verschiebt. Eine Zahl hier ersetzt ihn.
c-warnings = Warnungen
c-warnings-dismiss = Ausblenden
c-warning-no_presale = Mit einem Presale-Code kann niemand mehr vorab kaufen. Ändere ihn unter Codes, oder starte den Verkauf später zu einer festen Zeit.
c-warning-refunds_under_scarcity = Wenn der Preis sinkt, können Käufer ihre Tickets erstatten lassen und günstiger neu kaufen. Das verhinderst du, wenn nur dein Team erstattet. Mit einem Abzug lohnt es sich seltener.
c-warning-no_time_for_sale = Niemand kann online kaufen, weil das Verkaufsende vorbei ist.
c-warning-no_time_for_tier = Eine Preisphase ist vorbei oder endet vor dem Verkaufsstart.
c-warning-no_time_for_transfers = Für die Weitergabe bleibt keine Zeit. Die Frist ist vorbei oder endet vor dem Verkaufsstart.
c-warning-no_time_for_refunds = Für Erstattungen bleibt keine Zeit. Die Frist ist vorbei oder endet vor dem Verkaufsstart.
c-warning-no_time_for_exchanges = Für einen Umtausch bleibt keine Zeit. Die Frist ist vorbei oder endet vor dem Verkaufsstart.
c-warning-no_time_for_single_tickets = Der erste Termin hat weniger als einen Tag, um die zurückgegebenen Plätze zu verkaufen. Wähle in den Einstellungen bei „Freie Plätze gehen zurück“ eine frühere Zeit.
c-warning-bundle_ends_early = Das Verkaufsende eines Pakets verschiebt sich nicht mit diesem Termin.
c-warning-differs_from_date = Die Bedingungen eines Pakets weichen von denen eines Termins ab.
c-warning-renewals_cut_short = Offene Reservierungen enden jetzt früher als angekündigt. Wer einen Link zum Verlängern bekommen hat, erhält eine E-Mail. Sag allen anderen Bescheid.
c-warning-reservations_cut_short = Der Einlass endet jetzt vor der Frist, die für einige Reservierungen genannt wurde. Sie enden dann. Sag den Betroffenen Bescheid.
c-warning-renewals_open = Es sind noch Verlängerungen offen, und sie zahlen den Tagespreis. Mit dieser Regel kann jede Verlängerung den Preis der nächsten erhöhen.
