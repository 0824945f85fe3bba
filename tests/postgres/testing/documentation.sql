-- Autovacuum takes table locks at times of its own choosing, so a step with NOWAIT could fail by chance.
CREATE TABLE items (id int PRIMARY KEY, amount int NOT NULL) WITH (autovacuum_enabled = off);
