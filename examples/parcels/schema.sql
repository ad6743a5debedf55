CREATE TABLE shipments (id serial PRIMARY KEY, customer int NOT NULL, country text NOT NULL, cents int NOT NULL);
INSERT INTO shipments (customer, country, cents) SELECT n % 200, 'DE', 590 FROM generate_series(1, 2000) n;
CREATE INDEX ON shipments (customer);

CREATE TABLE scans (parcel int NOT NULL, status text NOT NULL, at timestamptz NOT NULL DEFAULT now());
INSERT INTO scans (parcel, status) SELECT n / 4, 'in transit' FROM generate_series(1, 200000) n;
CREATE INDEX ON scans (parcel);

ANALYZE;
