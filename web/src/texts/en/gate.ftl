## The screen

gate-title = Gate
gate-name = Gate { $gate }
gate-of = of { $count }
gate-only = Only { $sections }
gate-only-many = Only { $count } sections
gate-latecomers = Latecomers
gate-automatic = Automatic
gate-automatic-text = Only the dates that are due now
gate-choice-text = Also admit an earlier date, until its doors close or those of another date open.
gate-chosen = This phone also admits latecomers for { $time }.
gate-way = Direction
gate-way-in = In
gate-way-out = Out
gate-checking = Checking …
gate-state-connecting = Connecting …
gate-state-online = Online
gate-state-ready = Online, and ready to work offline
gate-state-offline = Offline. Keep scanning: this phone decides.
gate-state-unprepared = Offline. Connect once to load the tickets.
gate-to-upload = { $count ->
    [one] 1 scan
   *[other] { $count } scans
} to upload
gate-stuck = The scans of gate { $gate } ({ $count }) stay on this phone. To upload them, open a new link for that gate.
gate-cannot-verify = Offline, this browser can only find people by name. To check codes too, it needs an update and HTTPS.
gate-doors-open = The doors open at { $time }.
gate-cancelled = This event is cancelled. No ticket is valid.
gate-doors-closed = The doors have closed.
gate-doors-undated = The event is postponed, and has no new date yet.

## The camera

gate-start = Start the camera
gate-stop = Stop the camera
gate-hand-scanner = Or use a hand scanner. It works at any time.
gate-only-qr = This camera reads only QR codes. Old tickets with other barcodes need a hand scanner.
gate-camera-insecure = The camera needs HTTPS. Ask the organiser for a link that starts with https://.
gate-camera-refused = The browser blocks the camera. Allow it in the settings for this site, and start it again.
gate-camera-missing = We found no camera on this device.
gate-camera-failed = The camera does not work. Close other apps that use it, and start it again.

## The answer

gate-admitted = Come in
gate-left = Checked out
gate-refused = Stop
gate-go-to = Go to gate { $gate }
gate-stays-valid = The ticket is still valid.
gate-also = It also admits at: { $gates }.
gate-wrong-date = Wrong date
gate-for-date = For { $date }
gate-seat = Row { $row }, seat { $seat }
gate-valid = Valid ticket
gate-decided-here = Checked offline.
gate-not-listed = Checked offline. The code is genuine, but not in this phone’s list yet.
gate-next = Next
gate-undo = Undo
gate-undone = Undone
gate-undone-place = Undone: { $place }. The ticket admits again.
gate-undo-refused = Not undone: the ticket was also scanned elsewhere, or the gate has closed. Ask the organiser.
gate-in-since = Already in since { $time }, gate { $gate }
gate-used-up = { $times ->
    [one] Already used
   *[other] Already used { $times } times
}
gate-just-admitted = This gate admitted the ticket a few seconds ago. It is for one person only.
gate-last-scan = Last scanned at { $time }, gate { $gate }.

## Refusals: what is wrong, and what to do

gate-no-bad_code = Not a valid code
gate-do-bad_code = Ask for the ticket’s QR code, or find the person by name.
gate-no-wrong_event = For another event
gate-do-wrong_event = Check the name and the date on the ticket.
gate-no-wrong_gate = Wrong gate
gate-do-wrong_gate = The ticket is still valid. Ask the organiser which gate admits its section.
gate-no-no_date = No date
gate-do-no_date = This series has no published date. Ask the organiser.
gate-no-unknown_ticket = Unknown ticket
gate-do-unknown_ticket = Send the person to the box office.
gate-no-void = Refunded or cancelled
gate-do-void = This ticket is no longer valid. Send the person to the box office.
gate-no-transferred = Replaced or passed on
gate-do-transferred = Ask for the newest code: a change of seats also replaces it. A ticket that is offered to a friend must be accepted or taken back first.
gate-no-outside_doors = The doors are not open
gate-do-outside_doors = Ask the organiser to check the times of the doors.
gate-no-already_used = Already used
gate-do-already_used = Ask for another ticket, or send the person to the box office.
gate-no-no_reentry = No re-entry
gate-do-no_reentry = This ticket admits only once.
gate-no-not_inside = Not checked in
gate-do-not_inside = To let the person in, switch to “In”.
gate-no-no_data = Cannot check offline
gate-do-no_data = This phone has not loaded the event yet. Connect it once.
gate-no-unverified = Cannot check offline
gate-do-unverified = This browser needs a connection for codes. Find the person by name.
gate-no-not_stored = Not saved
gate-do-not_stored = Free some space on this phone, and try again.
gate-no-failed = Could not check
gate-do-failed = Scan again. If that fails too, reload the page.
gate-no-link = Scan tickets with this phone
gate-do-link = Ask the organiser for your gate’s QR code, and open it with your camera app. It is in the console, on the event’s page “Door”. You need no account.
gate-no-expired = This link has expired
gate-do-expired = To scan again, ask the organiser for a new QR code.
gate-no-closed = This gate is closed
gate-do-closed = { gate-do-expired }
gate-no-logged_out = You are logged out
gate-do-logged_out = To scan again, log in with the same account.
gate-no-storage = This browser cannot save scans
gate-do-storage = Leave private browsing or free some space, and open the link again.

## The door list and the last scans

gate-find = Find by name
gate-search = Name, seat, or a number on the ticket
gate-search-labels = row seat receipt
gate-list-age = { $count ->
    [one] 1 ticket
   *[other] { $count } tickets
}, as of { $time }
gate-list-loading = Loading the door list …
gate-list-missing = This phone has no door list yet. Connect it to load the list.
gate-list-deleted = The doors have closed, so the list was deleted from this phone.
gate-found = { $count ->
    [0] Nobody found. Try a part of the name, or the buyer’s name.
    [one] 1 ticket
   *[other] { $count } tickets
}
gate-found-many = { $count } tickets. Type more to see the rest.
gate-no-name = No name
gate-account-name = No name on the ticket (account: { $name })
gate-receipt = Receipt { $number }
gate-old-order = Old order { $number }
gate-let-in = Admit
gate-let-out = Check out
gate-check-again = Try anyway
gate-recent = Last scans
gate-no-scans = No scans yet.
gate-went-in = In at { $time }
gate-went-out = Out at { $time }
gate-not-uploaded = Not uploaded yet
gate-conflict = This scan did not count. The organiser can see why.
