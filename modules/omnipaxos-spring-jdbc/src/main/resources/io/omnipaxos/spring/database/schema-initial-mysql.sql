-- All tables of OmniPaxos for a new installation in database mode, format 1, for MySQL and MariaDB.
CREATE TABLE IF NOT EXISTS omnipaxos_cluster (cluster_id VARCHAR(63) NOT NULL, format_version INTEGER NOT NULL,
    application_name VARCHAR(255) NOT NULL, cluster_identity BIGINT NOT NULL, log_start BIGINT NOT NULL,
    snapshot_position BIGINT NOT NULL, snapshot_id BIGINT NOT NULL,
    PRIMARY KEY (cluster_id)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE IF NOT EXISTS omnipaxos_log (cluster_id VARCHAR(63) NOT NULL, log_position BIGINT NOT NULL,
    row_checksum BIGINT NOT NULL, content LONGBLOB NOT NULL,
    PRIMARY KEY (cluster_id, log_position)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE IF NOT EXISTS omnipaxos_session (cluster_id VARCHAR(63) NOT NULL, session_id BIGINT NOT NULL,
    renewal_counter BIGINT NOT NULL, duration_nanos BIGINT NOT NULL,
    PRIMARY KEY (cluster_id, session_id)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE IF NOT EXISTS omnipaxos_snapshot (cluster_id VARCHAR(63) NOT NULL, snapshot_position BIGINT NOT NULL,
    snapshot_id BIGINT NOT NULL, part_number INTEGER NOT NULL, content LONGBLOB NOT NULL,
    PRIMARY KEY (cluster_id, snapshot_position, snapshot_id, part_number)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE IF NOT EXISTS omnipaxos_ticket (cluster_id VARCHAR(63) NOT NULL, lock_key VARBINARY(544) NOT NULL,
    place BIGINT NOT NULL, claim_id BIGINT NOT NULL, ticket_number BIGINT NOT NULL AUTO_INCREMENT,
    session_id BIGINT NOT NULL, since_millis BIGINT NOT NULL, keep_until_millis BIGINT NOT NULL,
    revocations INTEGER NOT NULL, key_rest VARBINARY(7680) NOT NULL, PRIMARY KEY (cluster_id, lock_key, place),
    KEY (ticket_number)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;
CREATE TABLE IF NOT EXISTS omnipaxos_fence (resource_id VARCHAR(64) NOT NULL, scheduled_time BIGINT NOT NULL,
    cluster_id VARCHAR(63) NOT NULL, resource_kind VARCHAR(16) NOT NULL, resource_name VARCHAR(255) NOT NULL,
    token BIGINT NOT NULL, incarnation BIGINT NOT NULL,
    PRIMARY KEY (resource_id, scheduled_time)) ENGINE=InnoDB DEFAULT CHARSET=ascii;
