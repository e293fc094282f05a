## Logging in

create-account = Create an account
why-log-in = Your tickets on every device. You can also buy without an account.
new-here = New here?
have-account = Already have an account?
logged-in-as = Logged in as { $email }
new-password = New password
current-password = Current password
password-hint = At least 8 characters. Three unrelated words work well.

## The account

your-account = Your account
log-in-first = Log in to manage your account.
setting-email = E-mail
setting-email-text = Enter a new address, or your present one to confirm it. It counts once you open the link that we send there.
send-link = Send link
email-link-sent = Open the link that we sent to { $email }.
setting-password = Password
setting-password-text = A new password logs out all other devices.
change-password = Change password
password-changed = Password changed. All other devices are logged out.
setting-devices = Devices
setting-devices-text = You are logged in here. If you do not recognise one, change your password.
unknown-device = Unknown device
this-device = This device
last-used = { $address }, last used { $date }
log-out-everywhere = Log out everywhere

## Mailed links

ask-new-link = Ask for a new link
log-in-for-link = Log in to your account first. Then you come back here.
forgot-title = Lost your password or tickets?
forgot-text = We e-mail you a link to set a new password. If you bought as a guest, you get a link to your tickets.
forgot-submit = Send link
forgot-done = Check your e-mail. If there is an account or an order with this address, the link is on its way.
reset-title = Set a new password
reset-text = This logs you out on all devices.
reset-submit = Set password
reset-done = Your password is set. Log in with it.
undo-title = Get your account back
undo-text = This restores the address that received the link, and logs everybody out. Choose a password that you have not used before.
undo-submit = Restore my address
undo-done = Your address is restored. Log in with it and your new password, and check your tickets.
email-title = Confirm your e-mail
email-text = From then on, you log in with the address that received the link.
email-submit = Confirm
email-done = Your address is confirmed.
guest-title = Your tickets
guest-text = You bought them as a guest. Anyone with the link can use them, so do not share it.
guest-submit = Show my tickets
guest-done = Here are your tickets.
keep-title = Create an account
keep-text = Set a password to log in with. Your e-mail address and your tickets stay the same.
keep-submit = Create account
keep-done = Your account is ready. Log in with your e-mail address and password.
join-title = Add the tickets to my account
join-text = They move to the account of { $email }.
join-submit = Add tickets
join-done = The tickets are in your account.
claim-title = Create the first admin account
claim-text = This cluster has no admin yet. The link works once.
claim-submit = Create admin account
claim-done = The account is ready, and you are logged in.
