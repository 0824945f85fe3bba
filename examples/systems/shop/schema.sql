CREATE TABLE seats (next integer NOT NULL);
CREATE TABLE tickets (buyer text PRIMARY KEY, seat integer NOT NULL);
INSERT INTO seats VALUES (1);
