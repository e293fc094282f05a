## Creating a queue

creation = Create a queue
creation-text = If far more people want tickets than you have, let them join a queue. A draw decides the order, and people enter as fast as tickets are sold.
creation-warning = From then on, only people who have entered can hold tickets. You can change the queue’s pace, let everyone enter, or remove it.
creation-submit = Create queue
terms-closes_at = Early joining ends
terms-closes_at-text = At the venue’s time, some minutes before the sale opens. Everyone who joins by then has the same chance. People who join later are placed behind them.
terms-active_max = People who may choose tickets at a time
terms-active_max-text = Others wait until some of them have paid or left. If nobody’s turn has come for 30 seconds, people who have been inside for longer stop counting. For a stadium, 5,000 is usual.
terms-rate_max = People who may enter per second
terms-rate_max-text = Your payment provider must be able to handle it.
proofs = How people prove who they are
choice-account = An account with a confirmed e-mail address
choice-account-text = A second place costs another e-mail address and account.
choice-mail = A code that we send by e-mail
choice-mail-text = A second place costs another e-mail address.
choice-work = A calculation by the person’s device
choice-work-text = A second place costs a few seconds on a phone, and less than one on a fast computer.
choice-partner = An invitation by a partner, such as a fan club
choice-partner-text = A second place costs whatever the partner requires.
choice-beacon = Use a public random number in the draw
choice-beacon-text = Otherwise, people must trust that you did not add names until the result suited you. The draw takes place a minute later.

## Watching it

stage-joining = People can join
stage-joining-text = Everyone who joins before { $end } takes part in the draw. Nobody enters before that.
stage-drawing = The draw comes next
stage-drawing-text = It takes some seconds. Nobody enters before the draw.
stage-beacon = The draw comes next
stage-beacon-text = It needs a public random number ({ $beacon }), which is published about a minute after early joining has ended. Nobody enters before the draw.
stage-late = The draw is waiting
stage-late-text = It needs a public random number ({ $beacon }), which is late. Nobody enters before the draw.
stage-ready = The order is decided
stage-ready-text = People enter as soon as the sale is open.
stage-open = People are entering
stage-open-text = They enter as fast as tickets are sold.
stage-paused = The queue is paused
stage-paused-text = Nobody enters. People who have entered can hold tickets and pay. Nobody loses their place.
stage-drained = Everyone can enter
stage-drained-text = Nobody has to wait any more.
stage-removed = The queue was removed
stage-removed-text = Everyone buys without waiting. The event cannot get another queue, because people had joined this one.
open-waiting-page = Open the waiting page
number-joined = Joined
number-entered = Entered
number-rate = Turns per minute
number-free = Tickets left
number-holding = People holding tickets
number-voided = Places voided
limit-rate_max = People enter at the rate that you set.
limit-rate_max-text = To let in more, raise “People who may enter per second” under Pace.
limit-active_max = As many people are choosing tickets, or on their way, as you allow.
limit-active_max-text = To let in more, raise “People who may choose tickets at a time” under Pace.
limit-free_seats = There are no tickets left for more people.
limit-free_seats-text = More people enter when holds end, or when you release more tickets.
limit-pause = The sale is paused.
limit-pause-text = Nobody enters until you resume it.
limit-overload = The servers are overloaded, so fewer people enter.
limit-overload-text = The pace recovers by itself, and raising it does not help. If this lasts, tell your operator.
limit-payment_provider = The payment provider cannot keep up, so fewer people enter.
limit-payment_provider-text = The pace recovers by itself, and raising it does not help. If this lasts, ask your operator to check the provider’s status and rate limit.
keys = For the announcement and for partners
keys-commitment = Publish this before people join. It proves later that nobody changed the secret of the draw.
keys-partner = Secret key with which the partner signs invitations

## Controlling it

command-done = Done.
later = Postpone the draw
later-text = If people could not join, give them more time. The draw can only move to a later time, and only until early joining has ended. After an outage in the last minute, it moves by itself.
later-end = New end of early joining
later-end-text = At the venue’s time. Nobody enters before the draw, even if the sale has opened.
later-submit = Postpone the draw
later-invalid = Choose a time after { $end }.
later-done = Early joining now ends on { $end }.
command-beacon = Enter the random number
beacon-known = The nodes could not fetch it yet. It is the field “signature” of
beacon-round = round { $round }
command-pause = Pause the queue
command-pause-text = Nobody enters until you resume it. People who have entered can finish.
command-resume = Resume the queue
command-resume-text = People enter again.
command-bypass = Let a person enter without waiting
command-bypass-text = For people who cannot wait or be quick. We e-mail them a code, and they have three times as long to choose tickets.
command-drain = Let everyone enter
command-drain-text = For the case that there are enough tickets for everyone.
choice-sure = I know that this cannot be undone
choice-sure-text = The order of the queue no longer matters.
command-remove = Remove the queue
command-remove-empty = Nobody has joined. Everyone will buy without waiting, and you can create another queue.
command-remove-drained = Everyone will buy without waiting, and people in the queue are sent to the event’s page. The event cannot get another queue.
command-remove-waiting = People have joined. To remove the queue, let everyone enter first.
input-signature = Signature
input-reason = Reason, for the audit trail
input-email = Their e-mail address

## The people inside

inside = Who is inside
inside-text = People who are choosing or holding tickets, the most crowded networks first. Many similar e-mail addresses in one network can be a sign of bots.
inside-nobody = Nobody is choosing or holding tickets.
inside-first = Only the first { $count } people are listed.
inside-network = Network { $network }
inside-others = From other networks
inside-summary = { $count ->
    [one] 1 person
   *[other] { $count } people
}, { $held ->
    [one] 1 seat
   *[other] { $held } seats
} held
inside-held = { $count ->
    [0] no tickets
    [one] 1 ticket
   *[other] { $count } tickets
}
inside-selected = { $count ->
    [0] Select people or a network first.
    [one] 1 person selected
   *[other] { $count } people selected
}
void-ask = Void their places
void-title = Void the { $count ->
    [one] place of 1 person
   *[other] places of { $count } people
}?
void-text = Their time to choose tickets ends, and their unpaid holds are revoked. Tickets that they have bought stay valid, and payments under way continue. They can join again, at the end of the queue.
void-record = You cannot undo this. The queue’s public record shows which places were voided, but no names and not your reason.
void-carrier = A crowded network may be a mobile carrier, a university or an office, with many honest fans. Check the e-mail addresses first.
void-submit = Void places
void-done = { $count ->
    [one] The place of 1 person is
   *[other] The places of { $count } people are
} void.
