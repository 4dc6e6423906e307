CREATE TABLE int_lock (lock_key char(36), region text, client_id char(36), created_date timestamp, PRIMARY KEY (lock_key, region));
