## Logging in

create-account = Konto erstellen
why-log-in = Deine Tickets auf jedem Gerät. Du kannst auch ohne Konto kaufen.
new-here = Neu hier?
have-account = Du hast schon ein Konto?
logged-in-as = Angemeldet als { $email }
new-password = Neues Passwort
current-password = Aktuelles Passwort
password-hint = Mindestens 8 Zeichen. Drei zufällige Wörter eignen sich gut.

## The account

your-account = Dein Konto
log-in-first = Melde dich an, um dein Konto zu verwalten.
setting-email = E-Mail
setting-email-text = Gib eine neue Adresse ein, oder deine jetzige, um sie zu bestätigen. Sie gilt, sobald du den Link öffnest, den wir dorthin schicken.
send-link = Link senden
email-link-sent = Öffne den Link, den wir an { $email } geschickt haben.
setting-password = Passwort
setting-password-text = Ein neues Passwort meldet alle anderen Geräte ab.
change-password = Passwort ändern
password-changed = Passwort geändert. Alle anderen Geräte sind abgemeldet.
setting-devices = Geräte
setting-devices-text = Hier bist du angemeldet. Wenn du eines nicht kennst, ändere dein Passwort.
unknown-device = Unbekanntes Gerät
this-device = Dieses Gerät
last-used = { $address }, zuletzt { $date }
log-out-everywhere = Überall abmelden

## Mailed links

ask-new-link = Neuen Link anfordern
log-in-for-link = Melde dich zuerst an. Danach kommst du hierher zurück.
forgot-title = Passwort oder Tickets verloren?
forgot-text = Wir schicken dir einen Link für ein neues Passwort. Wenn du als Gast gekauft hast, bekommst du einen Link zu deinen Tickets.
forgot-submit = Link senden
forgot-done = Sieh in dein Postfach. Wenn es zu dieser Adresse ein Konto oder eine Bestellung gibt, ist der Link unterwegs.
reset-title = Neues Passwort festlegen
reset-text = Damit wirst du auf allen Geräten abgemeldet.
reset-submit = Passwort festlegen
reset-done = Dein Passwort ist festgelegt. Melde dich damit an.
undo-title = Konto zurückholen
undo-text = Damit gilt wieder die Adresse, die den Link bekommen hat, und alle werden abgemeldet. Wähle ein Passwort, das du noch nie benutzt hast.
undo-submit = Adresse wiederherstellen
undo-done = Deine Adresse gilt wieder. Melde dich mit ihr und dem neuen Passwort an und prüfe deine Tickets.
email-title = E-Mail bestätigen
email-text = Danach meldest du dich mit der Adresse an, die den Link bekommen hat.
email-submit = Bestätigen
email-done = Deine Adresse ist bestätigt.
guest-title = Deine Tickets
guest-text = Du hast sie als Gast gekauft. Wer den Link hat, kann sie benutzen. Gib ihn also nicht weiter.
guest-submit = Meine Tickets anzeigen
guest-done = Hier sind deine Tickets.
keep-title = Konto erstellen
keep-text = Lege ein Passwort fest. Deine E-Mail-Adresse und deine Tickets bleiben.
keep-submit = Konto erstellen
keep-done = Dein Konto ist bereit. Melde dich mit E-Mail-Adresse und Passwort an.
join-title = Tickets in mein Konto übernehmen
join-text = Sie kommen in das Konto von { $email }.
join-submit = Tickets übernehmen
join-done = Die Tickets sind in deinem Konto.
claim-title = Erstes Admin-Konto erstellen
claim-text = Dieser Cluster hat noch keinen Admin. Der Link funktioniert einmal.
claim-submit = Admin-Konto erstellen
claim-done = Das Konto ist bereit, und du bist angemeldet.
