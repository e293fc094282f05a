-- A new event for each run of scripts/beside-postgres.
SET client_min_messages = warning;
DROP TABLE IF EXISTS seat, purchase;
-- With room on each page, an update needs no new index entry.
CREATE TABLE seat (id int PRIMARY KEY, state int NOT NULL DEFAULT 0, buyer int, held_until timestamptz) WITH (fillfactor = 50);
CREATE TABLE purchase (id bigserial PRIMARY KEY, seat int NOT NULL, buyer int NOT NULL, at timestamptz NOT NULL DEFAULT now());
INSERT INTO seat SELECT generate_series(0, :seats - 1);
VACUUM ANALYZE seat;
