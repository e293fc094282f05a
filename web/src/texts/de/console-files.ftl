### The files that staff bring and download.

## The import of events

c-import-series = Serie
c-half-of-day = Ein Beginn wie 7:30 bedeutet
c-half-am = 7:30 Uhr morgens, wie geschrieben
c-half-pm = 19:30 Uhr, in allen oben genannten Zeilen

## The place of a message

c-file-line = Zeile { $line }
c-file-cell = Zeile { $line }, Spalte { $heading }
c-file-key = Kennung

## A file is refused

c-file-too_large = Die Datei ist zu groß. Teile sie auf.
c-file-workbook = Diese Arbeitsmappe ist beschädigt, hat ein Passwort oder ein älteres Format. Speichere sie als .xlsx, und wähle dann diese Datei.
c-file-several_sheets = Mehrere Blätter dieser Arbeitsmappe könnten die Liste enthalten. Wähle eines.
c-file-no_such_sheet = Die Arbeitsmappe hat kein Blatt „{ $value }“.
c-file-sheet_used = Nur das Blatt „{ $value }“ wurde gelesen.
c-list-sheet = Tabellenblatt
c-file-not_text = Diese Datei enthält keinen Text. Speichere sie als CSV in UTF-8.
c-file-no_header = In der Datei fehlt eine Zeile mit den Spaltennamen, wie im Beispiel.
c-file-open_quote = Ein Anführungszeichen wird nie geschlossen.
c-file-too_many_rows = Die Datei hat mehr als { $other } Zeilen. Teile sie auf.
c-file-too_many_cells = Die Zeile hat mehr als { $other } Zellen.
c-file-long_line = Die Zeile hat mehr als { $other } Bytes.
c-file-repeated_column = Zwei Spalten heißen „{ $value }“. Entferne eine.
c-file-missing_columns = In der Datei fehlen diese Spalten: { $other }. Ergänze sie, oder fülle das Formular unten aus.

## A line is left out

c-file-extra_cells = Die Zeile hat mehr Zellen, als es Spalten gibt. Setze Zellen, die das Trennzeichen enthalten, in Anführungszeichen.
c-file-repeated_event = Das ist dieselbe Veranstaltung wie in Zeile { $other }.
c-file-empty = Die Zelle ist leer.
c-file-not_date = „{ $value }“ ist kein Datum und keine Uhrzeit wie 01.05.2031 19:30.
c-file-ambiguous_date = In „{ $value }“ kann der Tag oder der Monat vorn stehen. Wähle unten, was so ein Datum bedeutet.
c-file-no_such_day = „{ $value }“ ist kein Tag im Kalender.
c-file-wrong_weekday = In „{ $value }“ passt der Wochentag nicht zum Datum.
c-file-no_year = In „{ $value }“ fehlt das Jahr.
c-file-not_time = „{ $value }“ enthält keine Uhrzeit wie 19:30.
c-file-incomplete_start = „{ $value }“ reicht nicht. Der Beginn braucht ein Datum und eine Uhrzeit.
c-file-matinee = „{ $value }“ kann eine Matinee sein, während die anderen Termine abends beginnen. Schreib alle Zeiten mit 24 Stunden, etwa 19:30.
c-file-ambiguous_hour = „{ $value }“ kann morgens oder abends sein. Korrigiere es, oder wähle unten, was es bedeutet.
c-file-midnight = „{ $value }“ ist vielleicht ein Datum ohne Uhrzeit. Ergänze sie. Wenn Mitternacht stimmt, wähle unten „wie geschrieben“.
c-file-clock_change = „{ $value }“ fällt bei der Zeitumstellung aus, oder kommt zweimal vor. Ergänze den Abstand zu UTC, wie in 02:30:00+02:00.
c-file-too_early = „{ $value }“ liegt vor 1970.
c-file-end_before_start = „{ $value }“ liegt nicht nach dem Beginn.
c-file-contradiction = „{ $value }“ widerspricht einer anderen Spalte.
c-file-not_time_zone = „{ $value }“ ist keine Zeitzone wie Europe/Berlin.
c-file-not_country = „{ $value }“ ist kein bekanntes Land. Schreibe sein Kürzel, etwa DE.
c-file-not_capacity = „{ $value }“ ist keine Anzahl von Plätzen.
c-file-not_price = „{ $value }“ ist kein Preis wie 25,00.
c-file-ambiguous_price = „{ $value }“ kann zwei Preise bedeuten. Setze einen Punkt vor die Nachkommastellen.
c-file-not_currency = „{ $value }“ ist keine Währung wie EUR.
c-file-no_currency = Der Preis hat keine Währung. Wähle unten eine.
c-file-other_currency = „{ $value }“ ist nicht in der Währung dieser Zeile.
c-file-not_tax = „{ $value }“ ist kein Steuersatz wie 7 %.

## Warnings

c-file-other_encoding = Die Datei wurde im Zeichensatz { $other } gelesen. Wenn Namen falsch aussehen, speichere sie als CSV in UTF-8.
c-file-lost_characters = Einige Zeichen sind nicht lesbar. Prüfe die Namen, und speichere die Datei als CSV in UTF-8.
c-file-above_header = „{ $value }“ steht über den Spaltennamen, und wurde ausgelassen.
c-file-unknown_columns = Diese Spalten sind unbekannt, und wurden ausgelassen: { $other }.
c-file-ignored_column = Die Spalte „{ $value }“ wurde ausgelassen, weil „{ $other }“ gilt.
c-file-shared_time_zone = Mehrere Städte haben die Zeitzone { $other } bekommen. Prüfe, ob sie für alle stimmt.
c-file-name_cut = Der Name wurde auf { $other } Zeichen gekürzt.
c-file-description_cut = Die Beschreibung wurde auf { $other } Zeichen gekürzt.
c-file-performers_cut = Nur die ersten { $other } Mitwirkenden wurden übernommen.
c-file-overlap = „{ $value }“ bleibt ein Entwurf, weil es sich an der Spielstätte mit „{ $other }“ überschneiden kann. Prüfe beide.
c-file-replaces = „{ $value }“ bleibt ein Entwurf, weil es „{ $other }“ ersetzen kann, das veröffentlicht ist, aber in der Datei fehlt. Verlege diesen Termin, sage ihn ab, oder veröffentliche beide.
c-file-edited = „{ $value }“ weicht von der Datei ab, und bleibt so, wie es bearbeitet wurde.
c-file-unknown_level = Der Preis für „{ $value }“ wurde ignoriert, weil der Saalplan keine solche Preisstufe hat. Er hat: { $other }.
c-file-one_price = Alle Preisstufen von „{ $value }“ haben denselben Preis bekommen. Für verschiedene ergänze die Spalten { $other }.

## A list of orders or subscribers is refused

c-file-no_rows = Die Datei ist leer.
c-file-no_such_column = Die Datei hat keine Spalte { $other }.
c-file-several_events = Die Spalte „{ $value }“ nennt mehrere Veranstaltungen. Wähle die, die du hier importierst.
c-file-no_such_event = „{ $value }“ ist keine Veranstaltung dieser Datei. Wähle eine, etwa { $other }.
c-file-no_event_column = Keine Spalte nennt die Veranstaltung „{ $value }“. Wähle die Spalte.
c-file-no_such_area = Der Saalplan hat keinen Bereich „{ $value }“.
c-file-not_choice = „{ $value }“ ist keine mögliche Antwort. Wähle eine von diesen: { $other }.
c-file-other_event = Die Zeilen nennen „{ $value }“, eine andere deiner Veranstaltungen. Wähle sie nur, wenn die Zeilen zu dieser gehören.
c-file-other_start = Die Zeilen haben den Beginn „{ $value }“, aber diese Veranstaltung beginnt { $other }.
c-file-unread_column = Die Spalte „{ $value }“ kann ändern, wer Einlass bekommt. Gib an, was sie bedeutet. Sie enthält: { $other }.
c-file-repeated_quantity = Mehrere Zeilen einer Bestellung haben die Anzahl „{ $value }“.
c-file-no_prices = Keine Spalte enthält die Preise. Gib einen ein, oder wähle die Spalte unter „Spalten zuordnen“.
c-file-price_of_several = Der Preis „{ $value }“ steht in einer Zeile mit einer Anzahl.

## An order or a subscriber is left out

c-file-not_in_plan = „{ $value }“ gibt es im Saalplan nicht.
c-file-ambiguous_seat = „{ $value }“ passt zu mehreren Plätzen. Schreibe den Block so wie im Saalplan.
c-file-ambiguous_seats = „{ $value }“ ist keine Folge benachbarter Plätze. Nenne jeden Platz, wie in 5, 7, 9.
c-file-no_seat = In der Zeile fehlt der Platz. Ergänze Reihe und Nummer.
c-file-no_area = Das Produkt „{ $value }“ hat keinen Sitzplatz. Wähle seinen Bereich, oder gib an, dass es keinen Einlass gewährt.
c-file-repeated_seat = Der Platz „{ $value }“ steht auch in Zeile { $other }.
c-file-repeated_position = Die Position „{ $value }“ dieser Bestellung steht auch in Zeile { $other }.
c-file-repeated_code = Das Ticket hat denselben Code wie das in Zeile { $other }.
c-file-not_position = „{ $value }“ ist keine Position einer Bestellung wie 1.
c-file-not_status = „{ $value }“ ist kein bekannter Status. Gib an, was er bedeutet.
c-file-not_event_currency = „{ $value }“ ist nicht in { $other }, der Währung der Veranstaltung.
c-file-not_one_ticket = Die Anzahl ist „{ $value }“. Nenne ebenso viele Plätze, oder gib jedem eine eigene Zeile.
c-file-not_quantity = „{ $value }“ ist keine Anzahl von Plätzen zwischen 1 und { $other }.
c-file-not_code_hash = „{ $value }“ ist keine Liste von Hashes mit je 64 Hexadezimalziffern.
c-file-mangled = Eine Tabellenkalkulation hat aus dem Text „{ $value }“ gemacht. Exportiere die Datei erneut, und importiere sie, ohne sie dort zu speichern.
c-file-long_order_number = Die Bestellnummer hat mehr als { $other } Zeichen.
c-file-large_order = Die Bestellung hat mehr als { $other } Tickets. Verteile sie auf mehrere Bestellnummern.
c-file-too_many_places = Die Liste hat mehr als { $other } Plätze. Teile sie auf.
c-file-no_subscriber = Die Zeile hat weder einen Namen noch eine E-Mail-Adresse.
c-file-unidentified = Die Zeile hat keine Bestellnummer, keinen Code, keinen Platz und keine Person, an der ein späterer Import sie erkennt.

## A row of an order gives no ticket

c-file-cancelled = Das Ticket ist storniert oder abgelaufen. Es wird nicht importiert. Wurde es früher importiert, wird es ungültig.
c-file-pending = Das Ticket ist unbezahlt oder gesperrt. Es gewährt keinen Einlass, und „{ $value }“ wird nicht verkauft.
c-file-admits_nobody = „{ $value }“ gewährt keinen Einlass, und wird deshalb nicht importiert.
c-file-total = Die Zeile ist eine Summe und wird nicht importiert.
c-file-credit = Die Zeile ist eine Erstattung, die Zeile { $other } storniert.

## The sale is in the way of a row

c-file-place_taken = „{ $value }“ ist nicht frei. Die Bestellung wird deshalb nicht importiert.
c-file-code_taken = Ein anderes Ticket hat den Code des Tickets für „{ $value }“. Die Bestellung wird deshalb nicht importiert.
c-file-new_place_taken = „{ $value }“ ist nicht frei. Das Ticket behält deshalb seinen Platz.
c-file-new_code_taken = Ein anderes Ticket hat den neuen Code. Das Ticket für „{ $value }“ behält deshalb seinen Code.
c-file-changed_here = Das Ticket für „{ $value }“ wurde hier benutzt oder geändert, und bleibt deshalb, wie es ist.
c-file-refunded_here = Das Ticket für „{ $value }“ wurde hier erstattet und bleibt ungültig, obwohl seine Zeile bezahlt ist.
c-file-pending_taken = „{ $value }“ ist nicht frei, und lässt sich für diese unbezahlte Bestellung nicht zurückhalten.
c-file-not_in_bundle = „{ $value }“ wird in diesem Paket nicht verkauft.
c-file-renewal_taken = „{ $value }“ ist nicht frei, sondern im Warenkorb, verkauft, reserviert, gesperrt oder zurückgelegt.
c-file-renewed_for_other = Eine frühere Liste hat „{ $value }“ für einen anderen Namen oder eine andere Adresse reserviert. Die Kasse kann den Link kopieren.

## Warnings about orders and subscribers

c-file-header_assumed = Die Spaltennamen sind unbekannt. Sie wurden aus dieser Zeile gelesen.
c-file-first_column_used = Mehrere Spalten heißen „{ $value }“. Es gilt die erste.
c-file-section_assumed = Der Saalplan hat keinen Block „{ $value }“. Die Plätze wurden über Reihe und Nummer gefunden, zuerst in „{ $other }“.
c-file-not_email = „{ $value }“ ist keine E-Mail-Adresse. Diese Person bekommt deshalb keine E-Mails.
c-file-unknown_ticket_type = Die Veranstaltung hat keine Ticketart „{ $value }“. Das Ticket bleibt ohne Ticketart, und behält seinen Preis.
c-file-no_codes = Tickets ohne Code: { $other }. Für den Einlass werden dafür neue Tickets gebraucht.
c-file-no_names = Keine Spalte wird als Name gelesen, die Einlassliste hat also keine Namen. Hat die Datei welche, ordne ihre Spalte zu.
c-file-codes_cut = Nur { $other } der alten Codes des Tickets wurden übernommen.
c-file-offered = Das Ticket wurde jemandem angeboten und bleibt bei der bisherigen Person, die keinen Code dafür hat. Schick ihr die Tickets.
c-file-checked_in = Das Ticket wurde vor dem Einlass dieser Veranstaltung eingecheckt. Es gilt deshalb noch einmal.
c-file-voided = Das Ticket für „{ $value }“ wird ungültig, weil seine Zeile nicht bezahlt ist oder fehlt.
c-file-voided_though_changed = Das Ticket für „{ $value }“ wird ungültig, obwohl es hier benutzt oder geändert wurde.
c-file-new_place = Das Ticket für „{ $value }“ wechselt auf „{ $other }“.
c-file-new_code = Das Ticket für „{ $value }“ bekommt einen anderen Code.
c-file-new_address = Das Ticket für „{ $value }“ geht an { $other }.
c-file-new_name = Das Ticket für „{ $value }“ bekommt den Namen „{ $other }“.
c-file-new_price = Der bezahlte Betrag des Tickets für „{ $value }“ ändert sich: { $other }.
c-file-new_entry = Das Ticket für „{ $value }“ wurde schon eingelassen.

## An event that could be read is refused

c-entry-invalid = { $field }: Dieser Wert ist nicht verwendbar.
c-entry-too_long = { $field }: Der Text ist zu lang.
c-entry-out_of_range = { $field }: Der Wert ist zu hoch oder zu niedrig.
c-entry-out_of_range-ends_at = Das Ende muss nach dem Beginn liegen, höchstens ein Jahr.
c-entry-in_the_past = Der Beginn liegt in der Vergangenheit.
c-entry-duplicate = Eine andere Veranstaltung in der Datei hat dieselbe Kennung.
c-entry-not_payable-currency = Dein Zahlungsanbieter nimmt diese Währung nicht an.
c-entry-not_payable-price = Dein Zahlungsanbieter kann diesen Preis nicht abbuchen.
c-entry-no_summer_time = Diese Zeitzone kennt keine Sommerzeit. Nimm die der Stadt, etwa { $proposal }.
c-entry-missing-capacity = Die Spielstätte hat keinen Saalplan. Gib unten die Anzahl der Plätze an.
c-entry-missing-level_prices = Eine Preisstufe des Saalplans hat keinen Preis. Gib jeder eine Spalte, die „Preis“ und ihren Namen trägt, oder trage unten einen Preis ein.
c-entry-duplicate-level_prices = Zwei Spalten nennen den Preis derselben Stufe. Entferne eine.
c-entry-differs-capacity = Der Saalplan der Spielstätte hat eine andere Anzahl von Plätzen. Leere die Zelle, um ihn zu verwenden.
c-entry-differs-time_zone = Die Zeitzone der Spielstätte wurde korrigiert. Korrigiere sie auch in der Datei.
c-entry-differs-key = Diese Veranstaltung gibt es schon, mit anderen Angaben: { $fields }. Bearbeite sie, oder lösche ihren Entwurf.
c-entry-venue_occupied = Für diese Zeit wurde gerade eine andere Veranstaltung veröffentlicht. Prüfe beide.
c-entry-refused = Diese Veranstaltung ließ sich nicht speichern. Importiere die Datei erneut.
c-invalid-no_summer_time = Diese Zeitzone kennt keine Sommerzeit. Wähle die der Stadt, etwa Europe/London.

## Lists of members

c-members-choose = Spalte wählen
c-members-no-column = Wähle die Spalte, die in jeder Liste dieselbe Person meint, etwa eine Mitgliedsnummer. Eine laufende Nummer tut das nicht.
c-members-save-workbook = Als Tabelle herunterladen

## Seating plans, and the names of exports

c-plan-for-venue = Beim Veröffentlichen zum Plan der Spielstätte machen
c-export-orders-name = Bestellungen
c-export-tickets-name = Tickets
