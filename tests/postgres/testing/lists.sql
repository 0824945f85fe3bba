CREATE TABLE lists (key int PRIMARY KEY, elements int[] NOT NULL);
