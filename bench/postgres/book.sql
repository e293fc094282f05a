-- A hold and a payment, each one prepared statement and one commit. A fifth of all holds ask for a sold seat.
\set seat :done * :clients + :client_id
UPDATE seat SET state = 1, buyer = :client_id, held_until = now() + interval '8 min' WHERE id = :seat AND state = 0;
WITH sold AS (
  UPDATE seat SET state = 2 WHERE id = :seat AND state = 1 AND buyer = :client_id AND held_until > now() RETURNING id, buyer
) INSERT INTO purchase (seat, buyer) SELECT id, buyer FROM sold RETURNING id;
\if random(1, 4) = 1
\set sold random(0, :done) * :clients + :client_id
UPDATE seat SET state = 1, buyer = :client_id, held_until = now() + interval '8 min' WHERE id = :sold AND state = 0;
\endif
\set done :done + 1
