-- What release 1.7.0 adds to postgres.sql once a web server's gateway has served the table. Never regenerate it.
CREATE TABLE hosted (network_id bytea PRIMARY KEY);
INSERT INTO hosted VALUES ('\x81651f8fec20292808d082dd341f8635207f3f289249a895f2eb926985c86d59');
