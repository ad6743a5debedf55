-- Run before each scenario. Round N of a scenario uses the rows with the number N.
DROP SCHEMA IF EXISTS public, tenant_1, tenant_2 CASCADE;
CREATE SCHEMA public;
CREATE VIEW rounds AS SELECT generate_series(1, 20) AS n;

CREATE TABLE accounts (id int PRIMARY KEY, email text UNIQUE, nickname text, balance int, version int);
INSERT INTO accounts SELECT n, 'user' || n || '@example.com', 'old', 100, 1 FROM rounds;

CREATE SCHEMA tenant_1 CREATE TABLE accounts (LIKE public.accounts INCLUDING ALL);
CREATE SCHEMA tenant_2 CREATE TABLE accounts (LIKE public.accounts INCLUDING ALL);
INSERT INTO tenant_1.accounts TABLE accounts;
INSERT INTO tenant_2.accounts TABLE accounts;

CREATE TABLE products (id int PRIMARY KEY, sku text UNIQUE, stock int, price int);
INSERT INTO products SELECT n, 'SKU-' || n, 1, 20 FROM rounds;

CREATE TABLE coupons (id int PRIMARY KEY, code text UNIQUE, redeemed_by int);
INSERT INTO coupons SELECT n, 'GIFT-' || n FROM rounds;

CREATE TABLE doctors (id serial PRIMARY KEY, shift_id int, user_id int, on_call boolean);
INSERT INTO doctors (shift_id, user_id, on_call) SELECT n, generate_series(1, 2), true FROM rounds;

CREATE TABLE jobs (id serial PRIMARY KEY, queue_id int, state text DEFAULT 'queued', worker int);
INSERT INTO jobs (queue_id) SELECT n FROM rounds, generate_series(1, 2);

CREATE TABLE documents (id uuid PRIMARY KEY, number int UNIQUE, tags jsonb);
INSERT INTO documents SELECT md5(n::text)::uuid, n, '[]' FROM rounds;

CREATE TABLE events (id int PRIMARY KEY, seats int, sold int);
INSERT INTO events SELECT n, 1, 0 FROM rounds;

CREATE TABLE tickets (id serial PRIMARY KEY, event_id int, user_id int);
CREATE TABLE orders (id serial PRIMARY KEY, product_id int, user_id int);
CREATE TABLE bookings (id serial PRIMARY KEY, room_id int, starts_at timestamptz, ends_at timestamptz);
CREATE TABLE invoices (id serial PRIMARY KEY, account_id int, number int);
CREATE TABLE page_views (page_id int PRIMARY KEY, views int);

-- These two differ only in the constraint.
CREATE TABLE members (id serial PRIMARY KEY, email text);
CREATE TABLE subscribers (id serial PRIMARY KEY, email text UNIQUE);
