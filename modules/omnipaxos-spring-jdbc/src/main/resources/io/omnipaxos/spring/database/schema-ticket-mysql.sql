-- The ticket table of OmniPaxos in database mode, format 1, for MySQL and MariaDB.

CREATE TABLE IF NOT EXISTS omnipaxos_ticket (
    cluster_id VARCHAR(63) NOT NULL,
    lock_key VARBINARY(544) NOT NULL,
    place BIGINT NOT NULL,
    claim_id BIGINT NOT NULL,
    ticket_number BIGINT NOT NULL AUTO_INCREMENT,
    session_id BIGINT NOT NULL,
    since_millis BIGINT NOT NULL,
    keep_until_millis BIGINT NOT NULL,
    revocations INTEGER NOT NULL,
    key_rest VARBINARY(7680) NOT NULL,
    PRIMARY KEY (cluster_id, lock_key, place),
    KEY (ticket_number)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
