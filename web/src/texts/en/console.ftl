# Ids start with "c-", which keeps them apart from those of the shop.

## Header and words that many pages use

c-nav-events = Events
c-nav-orders = Order search
c-nav-venues = Venues
c-nav-team = Team
c-nav-brand = Brand
c-nav-cluster = Cluster
c-shop = Shop
c-log-in = Log in to manage events.
c-staff-only = This account cannot manage events. Ask an admin to add you to the team, or log in with another one.
c-cannot-log-in = Can’t log in? Check the cluster
c-problems = { $count ->
    [one] One problem needs your attention
   *[other] { $count } problems need your attention
}
c-emails-lost = { $count ->
    [one] One e-mail was
   *[other] { $count } e-mails were
} given up, because the mail server failed for three days. You have 30 days to send such e-mails again, once it works.
c-emails-repeat = Send all again
c-emails-repeated = { $count ->
    [0] No e-mail was left to send again.
    [one] One e-mail is being sent again.
   *[other] { $count } e-mails are being sent again.
}
c-actions = Actions
c-save = Save
c-saved = Saved.
c-change = Change
c-remove = Remove
c-optional = optional
c-date = Date
c-no-date = No date yet
c-event = Event
c-venue = Venue
c-state = State
c-sold = Sold
c-places = Places
c-price = Price
c-prices = Prices
c-ticket = Ticket
c-type = Ticket type
c-full-price = Full price
c-reason = Reason
c-doors = Doors
c-of = { $part } of { $whole }
c-percent = { $percent }%
c-choose-file = Choose a file
c-uploading = Uploading …
c-state-draft = Draft
c-state-published = Not on sale yet
c-state-scheduled = Sale scheduled
c-state-on_sale = On sale
c-state-sold_out = Sold out
c-state-lent = Only lent places left
c-state-paused = Paused
c-state-closed = Sale ended
c-state-cancelled = Cancelled
c-state-over = Over

## Errors. Each says what to do.

c-invalid-missing = Fill this in.
c-invalid-amount = Enter an amount such as { $example }, without separators for thousands.
c-invalid-whole = Enter a whole number, in digits only.
c-invalid-percent = Enter a percentage from 0 to 100, with at most { $decimals } decimals.
c-invalid-time = Enter a date and a time.
c-invalid-skipped = This time does not exist at the venue. Check the year, and whether the clocks change then.
c-invalid-in_the_past = Choose a time in the future.
c-invalid-duplicate = This is there twice. Change or remove one.
c-invalid-other-address = This venue exists with another address. Choose it from the list, and correct it under Venues.
c-invalid-after_doors = Refunds end when the doors open. Choose an earlier deadline, or leave this empty.
c-invalid-below_type = A ticket type has a fixed amount above this price. Lower it or switch it off first.
c-invalid-no_reduction = A type can only reduce the price. For tickets that cost more, give their places a price level of their own, under Seating.
c-invalid-no_account = No account has this address. Ask your colleague to create one first.
c-invalid-guest = This address has only bought as a guest. Ask your colleague to create an account.
c-invalid-unconfirmed = This address is not confirmed yet. Ask your colleague to confirm it under Account, E-mail.
c-field-any-field_frozen = This can no longer be changed.
c-field-any-not_payable = The payment provider cannot charge this amount. Enter a higher or rounder one.
c-field-any-invalid_time = { c-invalid-time }
c-field-any-ambiguous_time = The clocks change at this time. Choose another.
c-field-any-no_such_image = This picture is no longer there. Upload it again.
c-field-currency = The payment provider does not take this currency. Choose another.
c-field-code-invalid = Use 3 to 40 letters, digits, hyphens or underscores, without spaces.
c-field-amount-conflict = Enter either a percentage or an amount.
c-field-amount-out_of_range = Enter an amount above 0, and at most what can be paid.
c-field-percent_bps = Enter a percentage above 0, and at most 100.
c-field-budget = A budget needs a discount, and must be above 0.
c-field-until-invalid = Enter a time after the beginning.
c-field-expires_at-invalid = Choose a time in the future. For a bundle, it must not be after the bundle stops selling.
c-field-starts_at-invalid = Enter another start than the present one.
c-field-any-too_early = The sale would end before it opens. Choose a later time, or open it earlier.
c-field-ends_at-out_of_range = The end must be after the start, by at most 366 days.
c-field-on_sale_at-too_late = The sale must open before it ends.
c-field-on_sale_at-field_frozen = The sale has opened. Pause or close it instead.
c-field-sales_end_at-too_late = The sale must end before the doors close, or before its bundle stops selling.
c-field-sales_end_at-in_the_past = The end of the sale would be in the past. Set a later one under Settings.
c-field-refunds-field_frozen = Tickets are held or sold, so the terms for refunds can only improve.
c-field-exchange-field_frozen = Tickets are held or sold, so the terms for exchanges can only improve.
c-field-hold_ttl_s = Enter 2 to 30 minutes.
c-field-doors_before_s = The doors must open before they close, and within 30 days of the start.
c-field-doors_after_s = { c-field-doors_before_s }
c-field-entry = { c-field-doors_before_s }
c-field-times = Enter at least 1.
c-field-bundle-until = Choose a time in the future, at the latest when the first date starts. Once a bundle has stopped, it cannot sell again.
c-field-bundle-dates = The dates must be published and still to come, with one seating plan and one currency.
c-field-color = Enter a colour such as #1e4dd8.
c-field-opened_before = Choose a time that is not in the future.
c-field-closes_at = Choose a time in the future, before the sale ends.
c-field-identities = Choose at least one way to join.
c-error-version_mismatch = Someone changed this in the meantime. Reload the page to see their version.
c-colleague-won = A colleague has changed this in the meantime, so nothing was saved. The form now shows their version. Check it, and save again.
c-colleague-value = Changed by a colleague.
c-colleague-set = A colleague has changed this in the meantime, to “{ $value }”. Save again to replace that.
c-colleague-cleared = A colleague has removed this in the meantime. Save again to set it anyway.
c-error-workbook_too_large = This is too much for a spreadsheet, which has at most 1,048,576 rows. Choose less, or ask your operator for a CSV file.
c-error-payload_too_large = This is too large. Choose a smaller file.
c-error-seat_unavailable = Some of these places are no longer free. Choose others.
c-error-hold_expired = The time is up. Release the tickets, and choose them again.
c-error-wrong_state-void = These tickets are already refunded. Reload the page.
c-error-wrong_state-amount_too_high = This is more than what is left to refund. Enter a lower amount.
c-error-wrong_state-amount_unpayable = The payment provider does not accept this amount. Enter a rounder one.
c-error-wrong_state-too_many_refunds = This order has too many partial refunds. Refund all that is left.
c-error-wrong_state-nothing_owed = Nothing is owed for this order any more. Reload the page.
c-error-wrong_state-no_email = This buyer has no e-mail address. Print the tickets instead.
c-error-wrong_state-type_not_on_sale = This ticket type is no longer on sale. Choose another.
c-error-wrong_state-reserved = These tickets are already reserved under a name.
c-error-wrong_state-too_many_reservations = This date has too many reservations. Sell or release one first.
c-error-wrong_state-not_used = This ticket has no scan to undo.
c-error-wrong_state-doors_closed = The doors of this date have closed.
c-error-wrong_state-disputed = The payment is disputed. Wait for the bank’s decision.
c-error-wrong_state-used = A ticket has been scanned. Undo its scan first.
c-error-wrong_state-offered = A ticket is offered to somebody. Its holder must withdraw the offer first.
c-error-wrong_state-event_cancelled = This event is cancelled.
c-error-wrong_state-too_many_codes = The code of this ticket was replaced too often.
c-error-wrong_state-payment_too_old = The payment is too old for a refund online. Pay the buyer in another way.
c-error-wrong_state-bundle_ticket = That is not possible with a bundle’s own ticket. Open the order of one of its dates.
c-error-wrong_state-tickets_pending = The tickets for some dates are not ready yet. Try again in a moment.
c-error-wrong_state-exchange_pending = The exchange of these tickets is not complete yet. Try again in a moment.
c-error-wrong_state-patch-capacity = This capacity is not possible. It cannot be below the places that are sold, held or set aside, and that of a bundle cannot grow.
c-error-wrong_state-post-promo = The event has this code already, or too many codes. With a queue, a presale code must also unlock places that are set aside.
c-error-wrong_state-patch-promo = No limit can be below what is used already. With a queue, a presale code must also unlock places that are set aside.
c-error-wrong_state-post-allocation = Some of these places are not set aside under this name, or the event has too many such names.
c-error-wrong_state-post-block = A seat is reserved under a name. Release it at the box office first.
c-error-wrong_state-post-give-back = None of these places is free in the bundle, or it has stopped and gives them back by itself.
c-error-wrong_state-post-gate = There are too many gates, or too many phones at this one. Close a gate first.
c-error-wrong_state-post-queue = The queue does not allow that now. An event has only one draw, each presale code must unlock places that are set aside, and a queue that people have joined must let them all in before it is removed.
c-error-wrong_state-patch-queue = Early joining has ended, or its end has moved too often.
c-error-wrong_state-post-suspend = You cannot suspend your own account.
c-error-wrong_state = That is not possible now. Reload the page to see what has changed.
c-error-invalid_sale_transition = The sale is in another state by now. Reload the page to see it.

## Events

c-first-event = Create your first event
c-first-event-text = All it needs is a name, a date, a venue and a price. Nobody sees it until you publish it.
c-new-event = New event
c-revenue = Revenue
c-when-upcoming = Upcoming
c-when-past = Past
c-none-upcoming = No upcoming events. Create one, or duplicate a past one.
c-none-past = Events move here when their doors have closed.
c-none-published = Events appear here when a coordinator has published them.
c-attention = Needs you
c-incident-refund_failed = { $count ->
    [one] 1 buyer is still owed a refund.
   *[other] { $count } buyers are still owed refunds.
}
c-incident-disputed = { $count ->
    [one] 1 payment is
   *[other] { $count } payments are
} disputed. Respond at your payment provider.
c-import = Import a list
c-import-text = A spreadsheet can have these columns, and one for each price level, such as “Price Stalls”. You can enter what it lacks. The events become drafts, so you can check them first. Importing a file twice creates nothing twice.
c-import-missing = Fill in only what your file lacks. It applies to all lines without a value of their own.
c-import-publish = Put these events on sale
c-import-published = The events are published, except for any that are named below.
c-import-again = Import again
c-date-order = A date such as 01/05/2031 means
c-order-none = My file has no such dates
c-order-dmy = 1 May
c-order-mdy = 5 January
c-drop-csv = Drop a spreadsheet here (.xlsx or CSV).
c-imported = { $created ->
    [one] 1 draft
   *[other] { $created } drafts
} created. { $existing } existed already.

## Venues

c-add-venue = Add a venue
c-city = City
c-address = Address
c-zone-fixed = This would change the times of the venue’s events. Add a venue with the right time zone, and choose it in each event’s settings. Their local times then stay.
c-time-zone = Time zone
c-no-venues = No venues yet. You can also add one while you create an event.

## Team

c-admins-only = Only admins can see and change the team. Ask one to add a colleague.
c-you = You
c-role = Role
c-role-coordinator = Coordinator
c-role-coordinator-text = manages all events, sells and refunds
c-role-seller = Seller
c-role-seller-text = sells at the box office, finds orders and scans
c-role-gate = Gate
c-role-gate-text = only scans tickets
c-role-operator = Operator
c-role-operator-text = also manages the cluster
c-role-admin = Admin
c-role-admin-text = also manages the team
c-role-customer = No access
c-role-customer-text = leaves the team
c-add-colleague = Add a colleague
c-add-colleague-text = They first create an account at { $url }, and confirm their address under Account. Stewards at the door need no account.
c-give-access = Give access
c-colleague-added = { $email } has access from their next login.
c-login = Logs in with
c-factor = Second factor
c-factor-enabled = Password and second factor
c-factor-none = Password only
c-factor-required = Second factor missing
c-factor-first = Protect your account
c-factor-first-text = Your role needs more than a password. Connect an authenticator app on your phone, and the console opens.
c-remove-factor = Remove factor
c-remove-factor-text = Anyone with the password of { $email } can then log in and set up a new second factor. Check in person or by phone that the owner asked for this.
c-suspended = Suspended
c-suspend = Suspend
c-suspend-text = { $email } can no longer log in. The account’s sessions and API keys end.
c-unsuspend = Unsuspend
c-unsuspend-text = { $email } can log in again.
c-find-account = Suspend an account
c-find-account-text = Find any account by its address, also a customer’s, to suspend or unsuspend it.
c-find = Find account
c-no-account = No account has this address.

## Cluster

c-verdict-operational = Bookings work
c-verdict-degraded = Not all nodes are healthy
c-verdict-no_quorum = No quorum: fans can browse, but not book
c-verdict-partial_quorum = Some events or accounts are unavailable
c-verdict-disks_full = Disks are full: free some space to sell again
c-verdict-upgrading = Nothing is sold until all nodes run the new version
c-verdict-standby = Restored, and waiting for an operator to activate it
c-verdict-restoring = Payments are being checked after a restore
c-verdict-no_payment_provider = No payment provider: only free tickets can be booked online
c-nodes-down = { $down ->
    [0] All nodes respond.
    [one] 1 of { $all } nodes does not respond. Start it, or check its network.
   *[other] { $down } of { $all } nodes do not respond. Start them, or check the network.
} This is the view from node { $node }.
c-node = Node { $node }
c-nodes = Nodes
c-groups = Groups
c-version = Version
c-ready = Ready
c-unreachable = Does not respond
c-no-quorum = no quorum
c-no-replica = unreachable
c-groups-lost = No node with these groups responds: { $groups }.
c-front = Front node
c-shard = Shard { $shard }
c-group-catalog = Catalog
c-group-events = Events
c-group-users = Accounts
c-replica-leader = Leader
c-replica-follower = Follower
c-replica-learner = Learner
c-replica-candidate = Candidate
c-replica-stopped = Stopped
c-lag = { $lag } behind
c-last-backup = Last backup: { $date }.
c-no-backup-yet = No backup has been made yet.
c-no-backups = Backups are not set up.
c-with-token = Open with a token
c-with-token-text = Nobody can log in while most nodes are down. Run this command on a node, and paste what it prints.
c-token = Token
c-show-cluster = Show the cluster
c-bad-token = This token has expired, or is not an operator’s. Make a new one with the command above.

c-incident-exchange_refused = { $count ->
        [one] An exchange failed. Its buyer has paid for both orders.
       *[other] { $count } exchanges failed. Their buyers have paid for both orders.
    }
c-error-upgrading = This works once your operator has finalized the upgrade, with “boxoffice cluster finalize”.

## The programme on the house's website

c-website = Your website
c-website-text = List your programme on your own website. The list keeps itself up to date, and links to the shop.
c-website-tag = HTML code
c-website-tag-text = Paste it where the list should appear. It takes the font and language of that page.
c-website-link = Programme and tickets
c-website-copy = Copy the code
c-website-copied = Code copied.

## The search for orders in all events

c-order-search-text = Finds a buyer’s orders in all events, also past ones, and those placed as a guest or at the box office.
c-order-search-field = E-mail address, or a number from a ticket or receipt
c-order-search = Search
c-order-search-invalid = Enter the whole e-mail address, or the whole number of the receipt, order or ticket. To search by name or seat, open the event’s Orders.
c-newest-orders = These are the newest { $count } orders.
c-no-order-at = No order has this address. Check the spelling, or ask for another address. A ticket from a friend is in the friend’s order.
c-no-order-with = No order has this number. Check it, or search by e-mail address.

## The brand

c-house-name = Name of your house
c-house-name-text = Fans see it in the shop and the browser’s tab, in e-mails, on tickets and in their wallet.
c-house-name-now = Until you save a name, your house is called “{ $name }”.
c-house-name-remove = Leave it empty to use the name from the operator’s settings.
c-house-name-save = Save the name
c-logo = Logo
c-logo-text = Fans see it at once in the shop and as its icon, on the waiting page, in e-mails and on tickets. A transparent background looks best.
c-logo-drop = Drop an SVG, PNG, JPEG or WebP here.
c-logo-light = The logo in light mode
c-logo-dark = The logo in dark mode
c-logo-remove = Remove the logo
c-logo-unusable = This file is blank, too large or not an image. Export the logo as a PNG of at most 10 MB, with a transparent background.
c-color = Colour
c-color-text = For buttons, and as an accent on pages, e-mails and tickets. Text stays readable with any colour. Events keep their own.
c-color-code = Colour code
c-color-pick = Choose a colour
c-color-invalid = Choose a colour, or enter its code, such as #c8102e.
c-color-remove = Remove the colour
