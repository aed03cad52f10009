--
-- PostgreSQL database dump
--



-- Dumped from database version 15.18 (Debian 15.18-0+deb12u1)
-- Dumped by pg_dump version 15.18 (Debian 15.18-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

--
-- Name: pg_trgm; Type: EXTENSION; Schema: -; Owner: -
--

CREATE EXTENSION IF NOT EXISTS pg_trgm WITH SCHEMA public;


--
-- Name: EXTENSION pg_trgm; Type: COMMENT; Schema: -; Owner: -
--

COMMENT ON EXTENSION pg_trgm IS 'text similarity measurement and index searching based on trigrams';


--
-- Name: log_row; Type: TYPE; Schema: public; Owner: -
--

CREATE TYPE public.log_row AS (
	id uuid,
	"time" timestamp with time zone,
	level text,
	service text,
	source text,
	producer_id text,
	message text,
	attributes jsonb,
	topic text,
	topic_generation integer,
	topic_partition integer,
	topic_offset bigint
);


--
-- Name: derive_history(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.derive_history() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    BEGIN 
  DELETE FROM member_change c USING added e
  WHERE c.is_snapshot AND c.node_id = e.node_id AND c.log_index = e.log_index AND c.source = e.event ->> 'source';
  INSERT INTO member_change
  SELECT node_id, event ->> 'source', m.incarnation, log_index,
    COALESCE(NULLIF(split_part(event_id, '/', 4), ''), '0')::int, time, m.service, m.zone,
    event #>> '{data,from}', m.status, COALESCE(m.marks, '{}'), COALESCE(event #>> '{data,update}', m.reason), false
  FROM added, jsonb_to_record(event #> '{data,member}')
    AS m(incarnation bigint, service text, zone text, status text, marks text[], reason text)
  WHERE m.incarnation IS NOT NULL
  ON CONFLICT DO NOTHING;
  INSERT INTO history_term AS seen
  SELECT event ->> 'source', term, min(time), max(time), max(log_index) FROM added
  WHERE event ->> 'source' IS NOT NULL GROUP BY 1, 2 ORDER BY 1, 2
  ON CONFLICT (source, term) DO UPDATE SET first_seen = LEAST(seen.first_seen, excluded.first_seen),
    last_seen = GREATEST(seen.last_seen, excluded.last_seen), last_index = GREATEST(seen.last_index, excluded.last_index); RETURN NULL; END $$;


--
-- Name: derive_history_failing(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.derive_history_failing() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    BEGIN
      IF EXISTS (SELECT FROM added WHERE event #> '{data,member,failing}' IS NOT NULL) THEN 
  UPDATE member_change c SET failing = e.event #> '{data,member,failing}' FROM added e
  WHERE e.event #> '{data,member,failing}' IS NOT NULL AND c.node_id = e.node_id AND c.source = e.event ->> 'source'
    AND c.incarnation = (e.event #>> '{data,member,incarnation}')::bigint AND c.log_index = e.log_index
    AND c.log_ordinal = COALESCE(NULLIF(split_part(e.event_id, '/', 4), ''), '0')::int; END IF;
      RETURN NULL;
    END $$;


--
-- Name: derive_lives(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.derive_lives() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
    BEGIN 
  INSERT INTO member_life AS known
  SELECT node_id, source, min(place), min(time),
    (array_agg(NOT is_snapshot AND COALESCE(from_status, 'LEFT') = 'LEFT' ORDER BY place))[1], max(place),
    (array_agg(CASE to_status WHEN 'LEFT' THEN time ELSE 'infinity' END ORDER BY place DESC))[1],
    (array_agg(service ORDER BY place DESC))[1]
  FROM (SELECT *, ARRAY[incarnation, log_index, log_ordinal] AS place FROM added) AS placed GROUP BY 1, 2 ORDER BY 1, 2
  ON CONFLICT (node_id, source) DO UPDATE SET first_time = LEAST(known.first_time, excluded.first_time),
    first_place = CASE WHEN excluded.first_place <= known.first_place THEN excluded.first_place ELSE known.first_place END, has_arrived = CASE WHEN excluded.first_place <= known.first_place THEN excluded.has_arrived ELSE known.has_arrived END,
    last_place = CASE WHEN excluded.last_place >= known.last_place THEN excluded.last_place ELSE known.last_place END, left_at = CASE WHEN excluded.last_place >= known.last_place THEN excluded.left_at ELSE known.left_at END, service = CASE WHEN excluded.last_place >= known.last_place THEN excluded.service ELSE known.service END; RETURN NULL; END $$;


--
-- Name: log_block_data_bytes(bigint, date); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_block_data_bytes(bigint, date) RETURNS integer
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    AS $_$
  BEGIN
    RETURN pg_column_size(ids) + pg_column_size(times) + pg_column_size(sources) + pg_column_size(producer_ids) + pg_column_size(messages) + pg_column_size(attributes) + pg_column_size(topic_partitions) + pg_column_size(topic_offsets) FROM log_block_data WHERE block = $1 AND week = $2;
  END $_$;


--
-- Name: log_id_add(uuid[]); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_id_add(ids uuid[]) RETURNS uuid[]
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    AS $$
  BEGIN
    IF pg_relation_size('log_unconverted') > 0 THEN
      ids := ARRAY(SELECT unnest(ids) EXCEPT SELECT id FROM log_unconverted WHERE id = ANY (ids));
    END IF;
    BEGIN
      INSERT INTO log_id SELECT unnest(ids) ORDER BY 1;
    EXCEPTION WHEN unique_violation THEN
      WITH added AS (INSERT INTO log_id SELECT unnest(ids) ORDER BY 1 ON CONFLICT DO NOTHING RETURNING id)
      SELECT ARRAY(TABLE added) INTO ids;
    END;
    RETURN ids;
  END $$;


--
-- Name: log_record_by_id(uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_record_by_id(id uuid) RETURNS SETOF public.log_row
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $_$
  #variable_conflict use_column
  BEGIN
    IF to_regclass('log_unconverted') IS NULL THEN RETURN QUERY SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_record WHERE id = $1;
    ELSE RETURN QUERY SELECT * FROM log_record_find($1);
    END IF;
  END $_$;


--
-- Name: log_record_candidates(text, timestamp with time zone, timestamp with time zone, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_record_candidates(text, timestamp with time zone, timestamp with time zone, integer) RETURNS SETOF public.log_row
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'public', 'pg_temp'
    AS $_$
  DECLARE listed record; packed record; unpacked_rows refcursor; blocks refcursor; one log_row; latest timestamptz[] := '{}'; cutoff timestamptz := $2;
  BEGIN
    IF NOT has_table_privilege(coalesce(nullif(current_setting('role'), 'none'), session_user), 'log_record', 'SELECT') THEN
      RAISE insufficient_privilege USING MESSAGE = 'permission denied for view log_record';
    END IF;
    IF $1 IS NULL THEN 
  OPEN unpacked_rows FOR
    SELECT * FROM (
      (SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_recent WHERE true AND time >= $2 AND time < $3 ORDER BY time DESC, id DESC LIMIT $4) UNION ALL
      (SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_unconverted WHERE true AND time >= $2 AND time < $3 ORDER BY time DESC, id DESC LIMIT $4)) AS unpacked;
  OPEN blocks FOR SELECT block, week, newest FROM log_block
    WHERE true AND newest >= $2 AND oldest < $3 AND newest <= date_trunc('day', $3, 'UTC') + interval '24 hours'
    ORDER BY newest DESC; ELSE 
  OPEN unpacked_rows FOR
    SELECT * FROM (
      (SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_recent WHERE service = $1 AND time >= $2 AND time < $3 ORDER BY time DESC, id DESC LIMIT $4) UNION ALL
      (SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_unconverted WHERE service = $1 AND time >= $2 AND time < $3 ORDER BY time DESC, id DESC LIMIT $4)) AS unpacked;
  OPEN blocks FOR SELECT block, week, newest FROM log_block
    WHERE service = $1 AND newest >= $2 AND oldest < $3 AND newest <= date_trunc('day', $3, 'UTC') + interval '24 hours'
    ORDER BY newest DESC; END IF;
    LOOP
      FETCH unpacked_rows INTO one;
      EXIT WHEN NOT FOUND;
      RETURN NEXT one;
      latest := array_append(latest, one.time);
    END LOOP;
    LOOP
      IF cardinality(latest) >= $4 THEN
        latest := ARRAY(SELECT unnest(latest) ORDER BY 1 DESC LIMIT $4);
        cutoff := coalesce(latest[$4], 'infinity');
      END IF;
      FETCH blocks INTO listed;
      EXIT WHEN NOT FOUND OR listed.newest < cutoff;
      SELECT * INTO packed FROM log_block_data WHERE block = listed.block AND week = listed.week;
      RETURN QUERY SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM (
    SELECT *, packed.level, packed.service, packed.topic, packed.topic_generation
    FROM unnest(packed.ids, packed.times, packed.sources, packed.producer_ids, packed.messages, packed.attributes,
      packed.topic_partitions, packed.topic_offsets) AS records(id, time, source, producer_id, message, attributes, topic_partition, topic_offset)
  ) AS unpacked WHERE time >= cutoff AND time < $3;
      IF $4 IS NOT NULL THEN
        latest := latest || ARRAY(SELECT time FROM unnest(packed.times) AS time WHERE time >= cutoff AND time < $3);
      END IF;
    END LOOP;
    CLOSE unpacked_rows;
    CLOSE blocks;
  END $_$;


--
-- Name: log_record_delete(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_record_delete() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'public', 'pg_temp'
    AS $$
  BEGIN
    IF TG_RELID <> 'log_record'::regclass THEN RAISE insufficient_privilege; END IF;
    DELETE FROM log_unconverted WHERE id = OLD.id;
    IF FOUND THEN RETURN OLD; END IF;
    DELETE FROM log_recent WHERE time = OLD.time AND id = OLD.id;
    IF NOT FOUND THEN
      WITH holder AS (
        DELETE FROM log_block b
        WHERE newest >= OLD.time AND newest < OLD.time + interval '24 hours' AND oldest <= OLD.time
          AND service = OLD.service AND level = OLD.level
          AND (SELECT OLD.id = ANY (ids) FROM log_block_data d WHERE (d.block, d.week) = (b.block, b.week))
        RETURNING block, week, stored_at
      ), dissolved AS (
        DELETE FROM log_block_data d USING holder h WHERE (d.block, d.week) = (h.block, h.week)
        RETURNING d.*, h.stored_at
      )
      INSERT INTO log_recent (id, time, level, service, source, producer_id, message, attributes, topic, topic_generation, topic_partition, topic_offset, stored_at) SELECT unnest(ids) AS id, unnest(times) AS time, level, service, unnest(sources) AS source,
  unnest(producer_ids) AS producer_id, unnest(messages) AS message, unnest(attributes) AS attributes, topic,
  topic_generation, unnest(topic_partitions) AS topic_partition, unnest(topic_offsets) AS topic_offset, stored_at FROM dissolved;
      DELETE FROM log_recent WHERE time = OLD.time AND id = OLD.id;
    END IF;
    IF NOT FOUND THEN
      PERFORM FROM log_id WHERE id = OLD.id UNION ALL SELECT FROM log_unconverted WHERE id = OLD.id;
      IF NOT FOUND THEN RETURN NULL; END IF;
      RAISE serialization_failure USING MESSAGE = format('log record %s was changed or moved meanwhile', OLD.id),
        HINT = 'Run the statement again. A join must match each record only once.';
    END IF;
    DELETE FROM log_id WHERE id = OLD.id;
    RETURN OLD;
  END $$;


--
-- Name: log_record_find(uuid); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_record_find(uuid) RETURNS SETOF public.log_row
    LANGUAGE plpgsql STABLE SECURITY DEFINER
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    SET search_path TO 'public', 'pg_temp'
    AS $_$
  DECLARE listed record; packed record; 
  BEGIN
    IF NOT has_table_privilege(coalesce(nullif(current_setting('role'), 'none'), session_user), 'log_record', 'SELECT') THEN
      RAISE insufficient_privilege USING MESSAGE = 'permission denied for view log_record';
    END IF;
    RETURN QUERY SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_recent WHERE id = $1 UNION ALL SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_unconverted WHERE id = $1;
    IF FOUND OR $1 IS NULL THEN RETURN; END IF;
    
    FOR listed IN SELECT block, week FROM log_block WHERE id_terms OPERATOR(pg_catalog.@>) ARRAY[((('x' || substr(replace($1::text, '-', ''), 1, 8))::bit(32) # ('x' || substr(replace($1::text, '-', ''), 9, 8))::bit(32) # ('x' || substr(replace($1::text, '-', ''), 17, 8))::bit(32) # ('x' || substr(replace($1::text, '-', ''), 25, 8))::bit(32))::bigint % 524287)::int] LOOP
      SELECT * INTO packed FROM log_block_data WHERE block = listed.block AND week = listed.week;
      CONTINUE WHEN $1 <> ALL (packed.ids);
      RETURN QUERY SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM (
    SELECT *, packed.level, packed.service, packed.topic, packed.topic_generation
    FROM unnest(packed.ids, packed.times, packed.sources, packed.producer_ids, packed.messages, packed.attributes,
      packed.topic_partitions, packed.topic_offsets) AS records(id, time, source, producer_id, message, attributes, topic_partition, topic_offset)
  ) AS unpacked WHERE id = $1;
      RETURN;
    END LOOP;
    
    FOR listed IN SELECT block, week FROM log_block WHERE id_terms IS NULL AND EXISTS (SELECT FROM log_id WHERE id = $1) LOOP
      SELECT * INTO packed FROM log_block_data WHERE block = listed.block AND week = listed.week;
      CONTINUE WHEN $1 <> ALL (packed.ids);
      RETURN QUERY SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM (
    SELECT *, packed.level, packed.service, packed.topic, packed.topic_generation
    FROM unnest(packed.ids, packed.times, packed.sources, packed.producer_ids, packed.messages, packed.attributes,
      packed.topic_partitions, packed.topic_offsets) AS records(id, time, source, producer_id, message, attributes, topic_partition, topic_offset)
  ) AS unpacked WHERE id = $1;
      RETURN;
    END LOOP;
  END $_$;


--
-- Name: log_record_insert(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_record_insert() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'public', 'pg_temp'
    AS $$
  BEGIN
    IF TG_RELID <> 'log_record'::regclass THEN RAISE insufficient_privilege; END IF;
    PERFORM setval('log_view_written_unix_seconds', extract(epoch FROM now())::bigint);
    INSERT INTO log_id SELECT NEW.id WHERE NOT EXISTS (SELECT FROM log_unconverted WHERE id = NEW.id)
      ON CONFLICT DO NOTHING;
    IF NOT FOUND THEN RETURN NULL; END IF;
    NEW.time := date_trunc('milliseconds', NEW.time);
    INSERT INTO log_recent (id, time, level, service, source, producer_id, message, attributes, topic, topic_generation, topic_partition, topic_offset) SELECT NEW.*;
    RETURN NEW;
  END $$;


--
-- Name: log_record_update(); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_record_update() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'public', 'pg_temp'
    AS $$
  BEGIN
    IF TG_RELID <> 'log_record'::regclass THEN RAISE insufficient_privilege; END IF;
    IF NEW.id <> OLD.id THEN
      RAISE feature_not_supported USING MESSAGE = 'the id of a log record cannot be changed: insert a copy, and delete the record';
    END IF;
    IF NEW *= OLD THEN RETURN NEW; END IF;
    NEW.time := date_trunc('milliseconds', NEW.time);
    UPDATE log_unconverted SET (id, time, level, service, source, producer_id, message, attributes, topic, topic_generation, topic_partition, topic_offset) = (SELECT NEW.*)
      WHERE time = OLD.time AND id = OLD.id AND ROW(id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation, topic_partition, topic_offset)::log_record = OLD;
    IF FOUND THEN RETURN NEW; END IF;
    UPDATE log_recent SET (id, time, level, service, source, producer_id, message, attributes, topic, topic_generation, topic_partition, topic_offset) = (SELECT NEW.*)
      WHERE time = OLD.time AND id = OLD.id AND ROW(id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation, topic_partition, topic_offset)::log_record = OLD;
    IF NOT FOUND THEN
      WITH holder AS (
        DELETE FROM log_block b
        WHERE newest >= OLD.time AND newest < OLD.time + interval '24 hours' AND oldest <= OLD.time
          AND service = OLD.service AND level = OLD.level
          AND (SELECT OLD.id = ANY (ids) FROM log_block_data d WHERE (d.block, d.week) = (b.block, b.week))
        RETURNING block, week, stored_at
      ), dissolved AS (
        DELETE FROM log_block_data d USING holder h WHERE (d.block, d.week) = (h.block, h.week)
        RETURNING d.*, h.stored_at
      )
      INSERT INTO log_recent (id, time, level, service, source, producer_id, message, attributes, topic, topic_generation, topic_partition, topic_offset, stored_at) SELECT unnest(ids) AS id, unnest(times) AS time, level, service, unnest(sources) AS source,
  unnest(producer_ids) AS producer_id, unnest(messages) AS message, unnest(attributes) AS attributes, topic,
  topic_generation, unnest(topic_partitions) AS topic_partition, unnest(topic_offsets) AS topic_offset, stored_at FROM dissolved;
      UPDATE log_recent SET (id, time, level, service, source, producer_id, message, attributes, topic, topic_generation, topic_partition, topic_offset) = (SELECT NEW.*)
      WHERE time = OLD.time AND id = OLD.id AND ROW(id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation, topic_partition, topic_offset)::log_record = OLD;
    END IF;
    IF NOT FOUND THEN
      PERFORM FROM log_id WHERE id = OLD.id UNION ALL SELECT FROM log_unconverted WHERE id = OLD.id;
      IF NOT FOUND THEN RETURN NULL; END IF;
      RAISE serialization_failure USING MESSAGE = format('log record %s was changed or moved meanwhile', OLD.id),
        HINT = 'Run the statement again. A join must match each record only once.';
    END IF;
    RETURN NEW;
  END $$;


--
-- Name: log_records(text, timestamp with time zone, timestamp with time zone, integer); Type: FUNCTION; Schema: public; Owner: -
--

CREATE FUNCTION public.log_records(service text DEFAULT NULL::text, since timestamp with time zone DEFAULT NULL::timestamp with time zone, until timestamp with time zone DEFAULT NULL::timestamp with time zone, max_rows integer DEFAULT NULL::integer) RETURNS SETOF public.log_row
    LANGUAGE plpgsql STABLE
    SET search_path TO 'public', 'pg_temp'
    AS $_$
  #variable_conflict use_column
  BEGIN
    IF to_regclass('log_unconverted') IS NULL THEN RETURN QUERY SELECT id, time, level, service, source, producer_id, message, attributes::jsonb, topic, topic_generation,
  topic_partition, topic_offset FROM log_record WHERE ($1 IS NULL OR service = $1) AND time >= coalesce($2, '-infinity') AND time < coalesce($3, 'infinity') ORDER BY time DESC, id DESC LIMIT $4;
    ELSE RETURN QUERY SELECT * FROM log_record_candidates($1, coalesce($2, '-infinity'), coalesce($3, 'infinity'), $4) ORDER BY time DESC, id DESC LIMIT $4;
    END IF;
  END $_$;


SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: bus_position; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.bus_position (
    consumer_group text NOT NULL,
    topic text NOT NULL,
    topic_partition integer NOT NULL,
    topic_generation integer DEFAULT 0 NOT NULL,
    next_offset bigint,
    epoch bigint NOT NULL,
    updated_at timestamp with time zone DEFAULT now() NOT NULL
)
WITH (fillfactor='50');


--
-- Name: cluster_event; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.cluster_event (
    event_id text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    term bigint NOT NULL,
    log_index bigint NOT NULL,
    node_id text NOT NULL,
    to_status text NOT NULL,
    event jsonb NOT NULL,
    topic text NOT NULL,
    topic_generation integer NOT NULL,
    topic_partition integer NOT NULL,
    topic_offset bigint NOT NULL
);


--
-- Name: consumer_database; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.consumer_database (
    is_only_row boolean DEFAULT true NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    CONSTRAINT consumer_database_is_only_row_check CHECK (is_only_row)
);


--
-- Name: consumer_format; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.consumer_format (
    is_only_row boolean DEFAULT true NOT NULL,
    format integer NOT NULL,
    readable_from integer NOT NULL,
    CONSTRAINT consumer_format_is_only_row_check CHECK (is_only_row)
);


--
-- Name: consumer_migration; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.consumer_migration (
    id integer NOT NULL,
    "timestamp" bigint NOT NULL,
    name character varying NOT NULL
);


--
-- Name: consumer_migration_id_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.consumer_migration_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: consumer_migration_id_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.consumer_migration_id_seq OWNED BY public.consumer_migration.id;


--
-- Name: history_retention; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.history_retention (
    is_only_row boolean DEFAULT true NOT NULL,
    keep_days integer NOT NULL,
    kept_from timestamp with time zone DEFAULT '1970-01-01 00:00:00+00'::timestamp with time zone NOT NULL,
    CONSTRAINT history_retention_is_only_row_check CHECK (is_only_row)
);


--
-- Name: history_term; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.history_term (
    source text NOT NULL,
    term bigint NOT NULL,
    first_seen timestamp with time zone NOT NULL,
    last_seen timestamp with time zone NOT NULL,
    last_index bigint NOT NULL
)
WITH (fillfactor='50');


--
-- Name: log_block; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.log_block (
    block bigint NOT NULL,
    newest timestamp with time zone NOT NULL,
    oldest timestamp with time zone NOT NULL,
    stored_at timestamp with time zone NOT NULL,
    week date NOT NULL,
    records integer NOT NULL,
    bytes integer NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    terms integer[] NOT NULL,
    id_terms integer[],
    summary jsonb
)
WITH (toast_tuple_target='128', autovacuum_vacuum_scale_factor='0.05');
ALTER TABLE ONLY public.log_block ALTER COLUMN service SET STORAGE PLAIN;
ALTER TABLE ONLY public.log_block ALTER COLUMN terms SET STATISTICS 0;
ALTER TABLE ONLY public.log_block ALTER COLUMN terms SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block ALTER COLUMN id_terms SET STATISTICS 0;
ALTER TABLE ONLY public.log_block ALTER COLUMN summary SET STATISTICS 0;
ALTER TABLE ONLY public.log_block ALTER COLUMN summary SET STORAGE EXTERNAL;


--
-- Name: log_block_block_seq; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.log_block_block_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: log_block_block_seq; Type: SEQUENCE OWNED BY; Schema: public; Owner: -
--

ALTER SEQUENCE public.log_block_block_seq OWNED BY public.log_block.block;


--
-- Name: log_block_data; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.log_block_data (
    block bigint NOT NULL,
    week date NOT NULL,
    topic_generation integer NOT NULL,
    topic text NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    ids uuid[] NOT NULL,
    times timestamp with time zone[] NOT NULL,
    sources text[] NOT NULL,
    producer_ids text[] NOT NULL,
    messages text[] NOT NULL,
    attributes text[] NOT NULL,
    topic_partitions integer[] NOT NULL,
    topic_offsets bigint[] NOT NULL
)
PARTITION BY RANGE (week);
ALTER TABLE ONLY public.log_block_data ALTER COLUMN ids SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN ids SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN times SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN times SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN sources SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN sources SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN producer_ids SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN producer_ids SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN messages SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN messages SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN attributes SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN attributes SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN topic_partitions SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN topic_partitions SET COMPRESSION lz4;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN topic_offsets SET STORAGE MAIN;
ALTER TABLE ONLY public.log_block_data ALTER COLUMN topic_offsets SET COMPRESSION lz4;


--
-- Name: log_id; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.log_id (
    id uuid NOT NULL
)
WITH (autovacuum_vacuum_scale_factor='0.05');


--
-- Name: log_recent; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.log_recent (
    id uuid NOT NULL,
    "time" timestamp with time zone NOT NULL,
    stored_at timestamp with time zone DEFAULT now() NOT NULL,
    topic_offset bigint NOT NULL,
    topic_generation integer NOT NULL,
    topic_partition integer NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    source text NOT NULL,
    producer_id text NOT NULL,
    topic text NOT NULL,
    message text NOT NULL,
    attributes text NOT NULL
)
WITH (autovacuum_analyze_threshold='2000000000');

ALTER TABLE ONLY public.log_recent REPLICA IDENTITY FULL;


--
-- Name: log_unconverted; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.log_unconverted (
    id uuid NOT NULL,
    "time" timestamp with time zone NOT NULL,
    level text NOT NULL,
    service text NOT NULL,
    source text NOT NULL,
    producer_id text NOT NULL,
    message text NOT NULL,
    attributes jsonb NOT NULL,
    topic text NOT NULL,
    topic_generation integer NOT NULL,
    topic_partition integer NOT NULL,
    topic_offset bigint NOT NULL
);


--
-- Name: log_record; Type: VIEW; Schema: public; Owner: -
--

CREATE VIEW public.log_record AS
 SELECT log_unconverted.id,
    log_unconverted."time",
    log_unconverted.level,
    log_unconverted.service,
    log_unconverted.source,
    log_unconverted.producer_id,
    log_unconverted.message,
    log_unconverted.attributes,
    log_unconverted.topic,
    log_unconverted.topic_generation,
    log_unconverted.topic_partition,
    log_unconverted.topic_offset
   FROM public.log_unconverted
UNION ALL
 SELECT log_recent.id,
    log_recent."time",
    log_recent.level,
    log_recent.service,
    log_recent.source,
    log_recent.producer_id,
    log_recent.message,
    (log_recent.attributes)::jsonb AS attributes,
    log_recent.topic,
    log_recent.topic_generation,
    log_recent.topic_partition,
    log_recent.topic_offset
   FROM public.log_recent
UNION ALL
 SELECT unpacked.id,
    unpacked."time",
    unpacked.level,
    unpacked.service,
    unpacked.source,
    unpacked.producer_id,
    unpacked.message,
    (unpacked.attributes)::jsonb AS attributes,
    unpacked.topic,
    unpacked.topic_generation,
    unpacked.topic_partition,
    unpacked.topic_offset
   FROM ( SELECT unnest(log_block_data.ids) AS id,
            unnest(log_block_data.times) AS "time",
            log_block_data.level,
            log_block_data.service,
            unnest(log_block_data.sources) AS source,
            unnest(log_block_data.producer_ids) AS producer_id,
            unnest(log_block_data.messages) AS message,
            unnest(log_block_data.attributes) AS attributes,
            log_block_data.topic,
            log_block_data.topic_generation,
            unnest(log_block_data.topic_partitions) AS topic_partition,
            unnest(log_block_data.topic_offsets) AS topic_offset
           FROM public.log_block_data) unpacked;


--
-- Name: log_view_written_unix_seconds; Type: SEQUENCE; Schema: public; Owner: -
--

CREATE SEQUENCE public.log_view_written_unix_seconds
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;


--
-- Name: member_change; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.member_change (
    node_id text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    incarnation bigint NOT NULL,
    log_index bigint NOT NULL,
    log_ordinal integer NOT NULL,
    "time" timestamp with time zone NOT NULL,
    service text NOT NULL COLLATE pg_catalog."C",
    zone text NOT NULL,
    from_status text,
    to_status text NOT NULL,
    marks text[] NOT NULL,
    reason text NOT NULL,
    is_snapshot boolean NOT NULL,
    failing jsonb
);


--
-- Name: member_life; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.member_life (
    node_id text NOT NULL COLLATE pg_catalog."C",
    source text NOT NULL COLLATE pg_catalog."C",
    first_place bigint[] NOT NULL,
    first_time timestamp with time zone NOT NULL,
    has_arrived boolean NOT NULL,
    last_place bigint[] NOT NULL,
    left_at timestamp with time zone NOT NULL,
    service text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: member_state; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.member_state (
    node_id text NOT NULL,
    incarnation bigint NOT NULL,
    term bigint NOT NULL,
    log_index bigint NOT NULL,
    status text NOT NULL,
    member jsonb NOT NULL,
    updated_at timestamp with time zone DEFAULT now() NOT NULL,
    log_ordinal integer DEFAULT 0 NOT NULL
);


--
-- Name: consumer_migration id; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.consumer_migration ALTER COLUMN id SET DEFAULT nextval('public.consumer_migration_id_seq'::regclass);


--
-- Name: log_block block; Type: DEFAULT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_block ALTER COLUMN block SET DEFAULT nextval('public.log_block_block_seq'::regclass);


--
-- Data for Name: bus_position; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.bus_position VALUES ('muster-consumer', 'logs.records', 11, 0, NULL, 1, '2026-11-21 14:10:25.125+00');
INSERT INTO public.bus_position VALUES ('muster-consumer', 'logs.records', 0, 1, 4, 1, '2026-11-21 14:10:25.125+00');
INSERT INTO public.bus_position VALUES ('muster-consumer', 'cluster.events', 0, 0, 76, 1, '2026-11-21 14:10:25.125+00');


--
-- Data for Name: cluster_event; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.cluster_event VALUES ('undefined/2/1', '2026-11-21 14:10:25.25+00', 2, 1, 'a-forgotten', 'JOINING', '{"id": "undefined/2/1", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 1, "marks": [], "nodeId": "a-forgotten", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-forgotten.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000000, "changedAtUnixMs": 1795270225250}, "silenceMs": null}, "time": "2026-11-21T14:10:25.250Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-forgotten", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 0);
INSERT INTO public.cluster_event VALUES ('undefined/2/2', '2026-11-21 14:10:25.5+00', 2, 2, 'a-forgotten', 'HEALTHY', '{"id": "undefined/2/2", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 2, "marks": [], "nodeId": "a-forgotten", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-forgotten.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000000, "changedAtUnixMs": 1795270225500}, "silenceMs": null}, "time": "2026-11-21T14:10:25.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-forgotten", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 1);
INSERT INTO public.cluster_event VALUES ('undefined/2/4', '2026-11-21 14:10:26+00', 2, 4, 'a-forgotten', 'LEFT', '{"id": "undefined/2/4", "data": {"to": "LEFT", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 4, "marks": [], "nodeId": "a-forgotten", "reason": "left: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEFT", "httpUrl": "http://a-forgotten.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000000, "changedAtUnixMs": 1795270226000}, "silenceMs": null}, "time": "2026-11-21T14:10:26.000Z", "type": "io.muster.member.left.v1", "source": "/muster/undefined/undefined", "subject": "a-forgotten", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 2);
INSERT INTO public.cluster_event VALUES ('undefined/2/7', '2026-11-22 14:10:26.75+00', 2, 7, 'a-leaving', 'JOINING', '{"id": "undefined/2/7", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 7, "marks": [], "nodeId": "a-leaving", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-leaving.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000001, "changedAtUnixMs": 1795356626750}, "silenceMs": null}, "time": "2026-11-22T14:10:26.750Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-leaving", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 3);
INSERT INTO public.cluster_event VALUES ('undefined/2/8', '2026-11-22 14:10:27+00', 2, 8, 'a-leaving', 'HEALTHY', '{"id": "undefined/2/8", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 8, "marks": [], "nodeId": "a-leaving", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-leaving.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000001, "changedAtUnixMs": 1795356627000}, "silenceMs": null}, "time": "2026-11-22T14:10:27.000Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-leaving", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 4);
INSERT INTO public.cluster_event VALUES ('undefined/2/9', '2026-11-22 14:10:27.25+00', 2, 9, 'a-leaving', 'LEAVING', '{"id": "undefined/2/9", "data": {"to": "LEAVING", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 9, "marks": [], "nodeId": "a-leaving", "reason": "leave: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEAVING", "httpUrl": "http://a-leaving.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000001, "changedAtUnixMs": 1795356627250}, "silenceMs": null}, "time": "2026-11-22T14:10:27.250Z", "type": "io.muster.member.leaving.v1", "source": "/muster/undefined/undefined", "subject": "a-leaving", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 5);
INSERT INTO public.cluster_event VALUES ('undefined/2/10', '2026-11-22 14:10:27.5+00', 2, 10, 'a-left', 'JOINING', '{"id": "undefined/2/10", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {}, "term": 2, "zone": "zürich-1", "index": 10, "marks": [], "nodeId": "a-left", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": null, "service": "orders", "probeUrl": null, "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000002, "changedAtUnixMs": 1795356627500}, "silenceMs": null}, "time": "2026-11-22T14:10:27.500Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-left", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 6);
INSERT INTO public.cluster_event VALUES ('undefined/2/11', '2026-11-22 14:10:27.75+00', 2, 11, 'a-left', 'HEALTHY', '{"id": "undefined/2/11", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {}, "term": 2, "zone": "zürich-1", "index": 11, "marks": [], "nodeId": "a-left", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": null, "service": "orders", "probeUrl": null, "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000002, "changedAtUnixMs": 1795356627750}, "silenceMs": null}, "time": "2026-11-22T14:10:27.750Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-left", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 7);
INSERT INTO public.cluster_event VALUES ('undefined/2/12', '2026-11-22 14:10:28+00', 2, 12, 'a-left', 'LEAVING', '{"id": "undefined/2/12", "data": {"to": "LEAVING", "from": "HEALTHY", "member": {"v": 1, "tags": {}, "term": 2, "zone": "zürich-1", "index": 12, "marks": [], "nodeId": "a-left", "reason": "leave: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEAVING", "httpUrl": null, "service": "orders", "probeUrl": null, "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000002, "changedAtUnixMs": 1795356628000}, "silenceMs": null}, "time": "2026-11-22T14:10:28.000Z", "type": "io.muster.member.leaving.v1", "source": "/muster/undefined/undefined", "subject": "a-left", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 8);
INSERT INTO public.cluster_event VALUES ('undefined/2/13', '2026-11-22 14:10:28.25+00', 2, 13, 'a-left', 'LEFT', '{"id": "undefined/2/13", "data": {"to": "LEFT", "from": "LEAVING", "member": {"v": 1, "tags": {}, "term": 2, "zone": "zürich-1", "index": 13, "marks": [], "nodeId": "a-left", "reason": "left: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEFT", "httpUrl": null, "service": "orders", "probeUrl": null, "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000002, "changedAtUnixMs": 1795356628250}, "silenceMs": null}, "time": "2026-11-22T14:10:28.250Z", "type": "io.muster.member.left.v1", "source": "/muster/undefined/undefined", "subject": "a-left", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 9);
INSERT INTO public.cluster_event VALUES ('undefined/2/14', '2026-11-22 14:10:28.5+00', 2, 14, 'a-joining', 'JOINING', '{"id": "undefined/2/14", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 14, "marks": [], "nodeId": "a-joining", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-joining.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000003, "changedAtUnixMs": 1795356628500}, "silenceMs": null}, "time": "2026-11-22T14:10:28.500Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-joining", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 10);
INSERT INTO public.cluster_event VALUES ('undefined/2/15', '2026-11-22 14:10:28.75+00', 2, 15, 'a-healthy', 'JOINING', '{"id": "undefined/2/15", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 15, "marks": [], "nodeId": "a-healthy", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-healthy.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000004, "changedAtUnixMs": 1795356628750}, "silenceMs": null}, "time": "2026-11-22T14:10:28.750Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-healthy", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 11);
INSERT INTO public.cluster_event VALUES ('undefined/2/16', '2026-11-22 14:10:29+00', 2, 16, 'a-healthy', 'HEALTHY', '{"id": "undefined/2/16", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 16, "marks": [], "nodeId": "a-healthy", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-healthy.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000004, "changedAtUnixMs": 1795356629000}, "silenceMs": null}, "time": "2026-11-22T14:10:29.000Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-healthy", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 12);
INSERT INTO public.cluster_event VALUES ('undefined/2/17', '2026-11-22 14:10:29.25+00', 2, 17, 'a-healthy', 'DEGRADED', '{"id": "undefined/2/17", "data": {"to": "DEGRADED", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 17, "marks": [], "nodeId": "a-healthy", "reason": "grade: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DEGRADED", "httpUrl": "http://a-healthy.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000004, "changedAtUnixMs": 1795356629250}, "silenceMs": null}, "time": "2026-11-22T14:10:29.250Z", "type": "io.muster.member.degraded.v1", "source": "/muster/undefined/undefined", "subject": "a-healthy", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 13);
INSERT INTO public.cluster_event VALUES ('undefined/2/18', '2026-11-22 14:10:29.5+00', 2, 18, 'a-healthy', 'HEALTHY', '{"id": "undefined/2/18", "data": {"to": "HEALTHY", "from": "DEGRADED", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 18, "marks": [], "nodeId": "a-healthy", "reason": "grade: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-healthy.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000004, "changedAtUnixMs": 1795356629500}, "silenceMs": null}, "time": "2026-11-22T14:10:29.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-healthy", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 14);
INSERT INTO public.cluster_event VALUES ('undefined/2/19', '2026-11-22 14:10:29.75+00', 2, 19, 'a-healthy', 'UPDATED', '{"id": "undefined/2/19", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "8"}, "term": 2, "zone": "東京", "index": 19, "marks": [], "nodeId": "a-healthy", "reason": "grade: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-moved.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000004, "changedAtUnixMs": 1795356629500}, "update": "describe: als wäre nichts gewesen, 何もなかった, 🚀", "silenceMs": null}, "time": "2026-11-22T14:10:29.750Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-healthy", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 15);
INSERT INTO public.cluster_event VALUES ('undefined/2/20', '2026-11-22 14:10:30+00', 2, 20, 'a-degraded', 'JOINING', '{"id": "undefined/2/20", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 20, "marks": [], "nodeId": "a-degraded", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-degraded.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000005, "changedAtUnixMs": 1795356630000}, "silenceMs": null}, "time": "2026-11-22T14:10:30.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-degraded", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 16);
INSERT INTO public.cluster_event VALUES ('undefined/2/21', '2026-11-22 14:10:30.25+00', 2, 21, 'a-degraded', 'HEALTHY', '{"id": "undefined/2/21", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 21, "marks": [], "nodeId": "a-degraded", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-degraded.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000005, "changedAtUnixMs": 1795356630250}, "silenceMs": null}, "time": "2026-11-22T14:10:30.250Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-degraded", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 17);
INSERT INTO public.cluster_event VALUES ('undefined/2/22', '2026-11-22 14:10:30.5+00', 2, 22, 'a-degraded', 'DEGRADED', '{"id": "undefined/2/22", "data": {"to": "DEGRADED", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 22, "marks": [], "nodeId": "a-degraded", "reason": "grade: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DEGRADED", "httpUrl": "http://a-degraded.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000005, "changedAtUnixMs": 1795356630500}, "silenceMs": null}, "time": "2026-11-22T14:10:30.500Z", "type": "io.muster.member.degraded.v1", "source": "/muster/undefined/undefined", "subject": "a-degraded", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 18);
INSERT INTO public.cluster_event VALUES ('undefined/2/23', '2026-11-22 14:10:30.75+00', 2, 23, 'a-suspect', 'JOINING', '{"id": "undefined/2/23", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 23, "marks": [], "nodeId": "a-suspect", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-suspect.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000006, "changedAtUnixMs": 1795356630750}, "silenceMs": null}, "time": "2026-11-22T14:10:30.750Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-suspect", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 19);
INSERT INTO public.cluster_event VALUES ('undefined/2/24', '2026-11-22 14:10:31+00', 2, 24, 'a-suspect', 'HEALTHY', '{"id": "undefined/2/24", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 24, "marks": [], "nodeId": "a-suspect", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-suspect.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000006, "changedAtUnixMs": 1795356631000}, "silenceMs": null}, "time": "2026-11-22T14:10:31.000Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-suspect", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 20);
INSERT INTO public.cluster_event VALUES ('undefined/2/25', '2026-11-22 14:10:31.25+00', 2, 25, 'a-suspect', 'SUSPECT', '{"id": "undefined/2/25", "data": {"to": "SUSPECT", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 25, "marks": [], "nodeId": "a-suspect", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-suspect.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000006, "changedAtUnixMs": 1795356631250}, "silenceMs": 2500}, "time": "2026-11-22T14:10:31.250Z", "type": "io.muster.member.suspect.v1", "source": "/muster/undefined/undefined", "subject": "a-suspect", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 21);
INSERT INTO public.cluster_event VALUES ('undefined/2/26', '2026-11-22 14:10:31.5+00', 2, 26, 'a-suspect', 'HEALTHY', '{"id": "undefined/2/26", "data": {"to": "HEALTHY", "from": "SUSPECT", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 26, "marks": [], "nodeId": "a-suspect", "reason": "clear: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-suspect.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000006, "changedAtUnixMs": 1795356631500}, "silenceMs": null}, "time": "2026-11-22T14:10:31.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-suspect", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 22);
INSERT INTO public.cluster_event VALUES ('undefined/2/27', '2026-11-22 14:10:31.75+00', 2, 27, 'a-suspect', 'SUSPECT', '{"id": "undefined/2/27", "data": {"to": "SUSPECT", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 27, "marks": [], "nodeId": "a-suspect", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-suspect.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000006, "changedAtUnixMs": 1795356631750}, "silenceMs": 2500}, "time": "2026-11-22T14:10:31.750Z", "type": "io.muster.member.suspect.v1", "source": "/muster/undefined/undefined", "subject": "a-suspect", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 23);
INSERT INTO public.cluster_event VALUES ('undefined/2/28', '2026-11-22 14:10:32+00', 2, 28, 'a-crashed', 'JOINING', '{"id": "undefined/2/28", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 28, "marks": [], "nodeId": "a-crashed", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-crashed.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000007, "changedAtUnixMs": 1795356632000}, "silenceMs": null}, "time": "2026-11-22T14:10:32.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-crashed", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 24);
INSERT INTO public.cluster_event VALUES ('undefined/2/29', '2026-11-22 14:10:32.25+00', 2, 29, 'a-crashed', 'HEALTHY', '{"id": "undefined/2/29", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 29, "marks": [], "nodeId": "a-crashed", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-crashed.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000007, "changedAtUnixMs": 1795356632250}, "silenceMs": null}, "time": "2026-11-22T14:10:32.250Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-crashed", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 25);
INSERT INTO public.cluster_event VALUES ('undefined/2/30', '2026-11-22 14:10:32.5+00', 2, 30, 'a-crashed', 'DOWN', '{"id": "undefined/2/30", "data": {"to": "DOWN", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 30, "marks": [], "nodeId": "a-crashed", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-crashed.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000007, "changedAtUnixMs": 1795356632500}, "silenceMs": 12000.5}, "time": "2026-11-22T14:10:32.500Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-crashed", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 26);
INSERT INTO public.cluster_event VALUES ('undefined/2/31', '2026-11-22 14:10:32.75+00', 2, 31, 'a-unreachable', 'JOINING', '{"id": "undefined/2/31", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 31, "marks": [], "nodeId": "a-unreachable", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-unreachable.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000008, "changedAtUnixMs": 1795356632750}, "silenceMs": null}, "time": "2026-11-22T14:10:32.750Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-unreachable", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 27);
INSERT INTO public.cluster_event VALUES ('undefined/2/32', '2026-11-22 14:10:33+00', 2, 32, 'a-unreachable', 'HEALTHY', '{"id": "undefined/2/32", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 32, "marks": [], "nodeId": "a-unreachable", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-unreachable.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000008, "changedAtUnixMs": 1795356633000}, "silenceMs": null}, "time": "2026-11-22T14:10:33.000Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-unreachable", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 28);
INSERT INTO public.cluster_event VALUES ('undefined/2/33', '2026-11-22 14:10:33.25+00', 2, 33, 'a-unreachable', 'DOWN', '{"id": "undefined/2/33", "data": {"to": "DOWN", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 33, "marks": [], "nodeId": "a-unreachable", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-unreachable.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000008, "changedAtUnixMs": 1795356633250}, "silenceMs": 12000.5}, "time": "2026-11-22T14:10:33.250Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-unreachable", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 29);
INSERT INTO public.cluster_event VALUES ('undefined/2/34', '2026-11-22 14:10:33.5+00', 2, 34, 'a-hung', 'JOINING', '{"id": "undefined/2/34", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 34, "marks": [], "nodeId": "a-hung", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-hung.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000009, "changedAtUnixMs": 1795356633500}, "silenceMs": null}, "time": "2026-11-22T14:10:33.500Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-hung", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 30);
INSERT INTO public.cluster_event VALUES ('undefined/2/35', '2026-11-22 14:10:33.75+00', 2, 35, 'a-hung', 'HEALTHY', '{"id": "undefined/2/35", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 35, "marks": [], "nodeId": "a-hung", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-hung.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000009, "changedAtUnixMs": 1795356633750}, "silenceMs": null}, "time": "2026-11-22T14:10:33.750Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-hung", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 31);
INSERT INTO public.cluster_event VALUES ('undefined/2/36', '2026-11-22 14:10:34+00', 2, 36, 'a-hung', 'DOWN', '{"id": "undefined/2/36", "data": {"to": "DOWN", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 36, "marks": [], "nodeId": "a-hung", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-hung.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000009, "changedAtUnixMs": 1795356634000}, "silenceMs": 12000.5}, "time": "2026-11-22T14:10:34.000Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-hung", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 32);
INSERT INTO public.cluster_event VALUES ('undefined/2/37', '2026-11-22 14:10:34.25+00', 2, 37, 'a-evicted', 'JOINING', '{"id": "undefined/2/37", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 37, "marks": [], "nodeId": "a-evicted", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-evicted.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000010, "changedAtUnixMs": 1795356634250}, "silenceMs": null}, "time": "2026-11-22T14:10:34.250Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-evicted", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 33);
INSERT INTO public.cluster_event VALUES ('undefined/2/38', '2026-11-22 14:10:34.5+00', 2, 38, 'a-evicted', 'HEALTHY', '{"id": "undefined/2/38", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 38, "marks": [], "nodeId": "a-evicted", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-evicted.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000010, "changedAtUnixMs": 1795356634500}, "silenceMs": null}, "time": "2026-11-22T14:10:34.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-evicted", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 34);
INSERT INTO public.cluster_event VALUES ('undefined/2/39', '2026-11-22 14:10:34.75+00', 2, 39, 'a-evicted', 'DOWN', '{"id": "undefined/2/39", "data": {"to": "DOWN", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 39, "marks": [], "nodeId": "a-evicted", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-evicted.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000010, "changedAtUnixMs": 1795356634750}, "silenceMs": 12000.5}, "time": "2026-11-22T14:10:34.750Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-evicted", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 35);
INSERT INTO public.cluster_event VALUES ('undefined/2/40', '2026-11-22 14:10:35+00', 2, 40, 'a-flapping', 'JOINING', '{"id": "undefined/2/40", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 40, "marks": [], "nodeId": "a-flapping", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000011, "changedAtUnixMs": 1795356635000}, "silenceMs": null}, "time": "2026-11-22T14:10:35.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-flapping", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 36);
INSERT INTO public.cluster_event VALUES ('undefined/2/41', '2026-11-22 14:10:35.25+00', 2, 41, 'a-flapping', 'HEALTHY', '{"id": "undefined/2/41", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 41, "marks": [], "nodeId": "a-flapping", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000011, "changedAtUnixMs": 1795356635250}, "silenceMs": null}, "time": "2026-11-22T14:10:35.250Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-flapping", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 37);
INSERT INTO public.cluster_event VALUES ('undefined/2/42', '2026-11-22 14:10:35.5+00', 2, 42, 'a-flapping', 'SUSPECT', '{"id": "undefined/2/42", "data": {"to": "SUSPECT", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 42, "marks": [], "nodeId": "a-flapping", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000011, "changedAtUnixMs": 1795356635500}, "silenceMs": 2500}, "time": "2026-11-22T14:10:35.500Z", "type": "io.muster.member.suspect.v1", "source": "/muster/undefined/undefined", "subject": "a-flapping", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 38);
INSERT INTO public.cluster_event VALUES ('undefined/2/43', '2026-11-22 14:10:35.75+00', 2, 43, 'a-flapping', 'DOWN', '{"id": "undefined/2/43", "data": {"to": "DOWN", "from": "SUSPECT", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 43, "marks": [], "nodeId": "a-flapping", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000011, "changedAtUnixMs": 1795356635750}, "silenceMs": 12000.5}, "time": "2026-11-22T14:10:35.750Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-flapping", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 39);
INSERT INTO public.cluster_event VALUES ('undefined/2/44', '2026-11-22 14:10:36+00', 2, 44, 'a-flapping', 'JOINING', '{"id": "undefined/2/44", "data": {"to": "JOINING", "from": "DOWN", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 44, "marks": [], "nodeId": "a-flapping", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000001011, "changedAtUnixMs": 1795356636000}, "silenceMs": null}, "time": "2026-11-22T14:10:36.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-flapping", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 40);
INSERT INTO public.cluster_event VALUES ('undefined/2/45', '2026-11-22 14:10:36.25+00', 2, 45, 'a-flapping', 'SUSPECT', '{"id": "undefined/2/45", "data": {"to": "SUSPECT", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 45, "marks": ["damped"], "nodeId": "a-flapping", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000001011, "changedAtUnixMs": 1795356636250}, "silenceMs": 2500}, "time": "2026-11-22T14:10:36.250Z", "type": "io.muster.member.suspect.v1", "source": "/muster/undefined/undefined", "subject": "a-flapping", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 41);
INSERT INTO public.cluster_event VALUES ('undefined/2/52', '2026-11-22 14:10:38+00', 2, 52, 'a-cordoned', 'JOINING', '{"id": "undefined/2/52", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 52, "marks": [], "nodeId": "a-cordoned", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-cordoned.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000013, "changedAtUnixMs": 1795356638000}, "silenceMs": null}, "time": "2026-11-22T14:10:38.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-cordoned", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 42);
INSERT INTO public.cluster_event VALUES ('undefined/2/53', '2026-11-22 14:10:38.25+00', 2, 53, 'a-cordoned', 'HEALTHY', '{"id": "undefined/2/53", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 53, "marks": [], "nodeId": "a-cordoned", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-cordoned.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000013, "changedAtUnixMs": 1795356638250}, "silenceMs": null}, "time": "2026-11-22T14:10:38.250Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-cordoned", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 43);
INSERT INTO public.cluster_event VALUES ('undefined/2/54', '2026-11-22 14:10:38.5+00', 2, 54, 'a-cordoned', 'UPDATED', '{"id": "undefined/2/54", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 54, "marks": ["cordoned"], "nodeId": "a-cordoned", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-cordoned.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000013, "changedAtUnixMs": 1795356638250}, "update": "cordon by ada: \"new\" kernel\n<b>&</b>", "silenceMs": null}, "time": "2026-11-22T14:10:38.500Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-cordoned", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 44);
INSERT INTO public.cluster_event VALUES ('undefined/2/56', '2026-11-22 14:10:39+00', 2, 56, 'a-drained', 'JOINING', '{"id": "undefined/2/56", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 56, "marks": [], "nodeId": "a-drained", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-drained.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000014, "changedAtUnixMs": 1795356639000}, "silenceMs": null}, "time": "2026-11-22T14:10:39.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-drained", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 45);
INSERT INTO public.cluster_event VALUES ('undefined/2/57', '2026-11-22 14:10:39.25+00', 2, 57, 'a-drained', 'HEALTHY', '{"id": "undefined/2/57", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 57, "marks": [], "nodeId": "a-drained", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-drained.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000014, "changedAtUnixMs": 1795356639250}, "silenceMs": null}, "time": "2026-11-22T14:10:39.250Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-drained", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 46);
INSERT INTO public.cluster_event VALUES ('undefined/2/58', '2026-11-22 14:10:39.5+00', 2, 58, 'a-drained', 'UPDATED', '{"id": "undefined/2/58", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 58, "marks": ["draining"], "nodeId": "a-drained", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-drained.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000014, "changedAtUnixMs": 1795356639250}, "update": "drain by ada: \"new\" kernel\n<b>&</b>", "silenceMs": null}, "time": "2026-11-22T14:10:39.500Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-drained", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 47);
INSERT INTO public.cluster_event VALUES ('undefined/2/60', '2026-11-22 14:10:40+00', 2, 60, 'a-back', 'JOINING', '{"id": "undefined/2/60", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 60, "marks": [], "nodeId": "a-back", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-back.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000015, "changedAtUnixMs": 1795356640000}, "silenceMs": null}, "time": "2026-11-22T14:10:40.000Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-back", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 48);
INSERT INTO public.cluster_event VALUES ('undefined/2/61', '2026-11-22 14:10:40.25+00', 2, 61, 'a-back', 'HEALTHY', '{"id": "undefined/2/61", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 61, "marks": [], "nodeId": "a-back", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-back.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000015, "changedAtUnixMs": 1795356640250}, "silenceMs": null}, "time": "2026-11-22T14:10:40.250Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-back", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 49);
INSERT INTO public.cluster_event VALUES ('undefined/2/62', '2026-11-22 14:10:40.5+00', 2, 62, 'a-back', 'UPDATED', '{"id": "undefined/2/62", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 62, "marks": ["cordoned"], "nodeId": "a-back", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-back.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000015, "changedAtUnixMs": 1795356640250}, "update": "cordon by ada: \"new\" kernel\n<b>&</b>", "silenceMs": null}, "time": "2026-11-22T14:10:40.500Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-back", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 50);
INSERT INTO public.cluster_event VALUES ('undefined/2/63', '2026-11-22 14:10:40.75+00', 2, 63, 'a-back', 'UPDATED', '{"id": "undefined/2/63", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 63, "marks": ["cordoned", "draining"], "nodeId": "a-back", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-back.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000015, "changedAtUnixMs": 1795356640250}, "update": "drain by ada: \"new\" kernel\n<b>&</b>", "silenceMs": null}, "time": "2026-11-22T14:10:40.750Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-back", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 51);
INSERT INTO public.cluster_event VALUES ('undefined/2/64', '2026-11-22 14:10:41+00', 2, 64, 'a-back', 'UPDATED', '{"id": "undefined/2/64", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 64, "marks": [], "nodeId": "a-back", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-back.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000015, "changedAtUnixMs": 1795356640250}, "update": "uncordon by ada: \"new\" kernel\n<b>&</b>", "silenceMs": null}, "time": "2026-11-22T14:10:41.000Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-back", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 52);
INSERT INTO public.cluster_event VALUES ('undefined/2/65', '2026-11-22 14:10:41.25+00', 2, 65, 'a-harmful', 'JOINING', '{"id": "undefined/2/65", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 65, "marks": [], "nodeId": "a-harmful", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-harmful.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000016, "changedAtUnixMs": 1795356641250}, "silenceMs": null}, "time": "2026-11-22T14:10:41.250Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-harmful", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 53);
INSERT INTO public.cluster_event VALUES ('undefined/2/66', '2026-11-22 14:10:41.5+00', 2, 66, 'a-harmful', 'HEALTHY', '{"id": "undefined/2/66", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 66, "marks": [], "nodeId": "a-harmful", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-harmful.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000016, "changedAtUnixMs": 1795356641500}, "silenceMs": null}, "time": "2026-11-22T14:10:41.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-harmful", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 54);
INSERT INTO public.cluster_event VALUES ('undefined/2/67', '2026-11-22 14:10:41.75+00', 2, 67, 'a-harmful', 'DOWN', '{"id": "undefined/2/67", "data": {"to": "DOWN", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 67, "marks": [], "nodeId": "a-harmful", "reason": "evict by ada: \"new\" kernel\n<b>&</b>", "status": "DOWN", "httpUrl": "http://a-harmful.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000016, "changedAtUnixMs": 1795356641750}, "silenceMs": null}, "time": "2026-11-22T14:10:41.750Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-harmful", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 55);
INSERT INTO public.cluster_event VALUES ('undefined/2/69', '2026-11-22 14:10:42.25+00', 2, 69, 'a-silent-1', 'JOINING', '{"id": "undefined/2/69", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 69, "marks": [], "nodeId": "a-silent-1", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-silent-1.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000017, "changedAtUnixMs": 1795356642250}, "silenceMs": null}, "time": "2026-11-22T14:10:42.250Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 56);
INSERT INTO public.cluster_event VALUES ('undefined/2/70', '2026-11-22 14:10:42.5+00', 2, 70, 'a-silent-1', 'HEALTHY', '{"id": "undefined/2/70", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 70, "marks": [], "nodeId": "a-silent-1", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-silent-1.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000017, "changedAtUnixMs": 1795356642500}, "silenceMs": null}, "time": "2026-11-22T14:10:42.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 57);
INSERT INTO public.cluster_event VALUES ('undefined/2/71', '2026-11-22 14:10:42.75+00', 2, 71, 'a-silent-2', 'JOINING', '{"id": "undefined/2/71", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 71, "marks": [], "nodeId": "a-silent-2", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-silent-2.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000018, "changedAtUnixMs": 1795356642750}, "silenceMs": null}, "time": "2026-11-22T14:10:42.750Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-2", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 58);
INSERT INTO public.cluster_event VALUES ('undefined/2/72', '2026-11-22 14:10:43+00', 2, 72, 'a-silent-2', 'HEALTHY', '{"id": "undefined/2/72", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 72, "marks": [], "nodeId": "a-silent-2", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-silent-2.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000018, "changedAtUnixMs": 1795356643000}, "silenceMs": null}, "time": "2026-11-22T14:10:43.000Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-2", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 59);
INSERT INTO public.cluster_event VALUES ('undefined/2/73', '2026-11-22 14:10:43.25+00', 2, 73, 'a-silent-3', 'JOINING', '{"id": "undefined/2/73", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 73, "marks": [], "nodeId": "a-silent-3", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-silent-3.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000019, "changedAtUnixMs": 1795356643250}, "silenceMs": null}, "time": "2026-11-22T14:10:43.250Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-3", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 60);
INSERT INTO public.cluster_event VALUES ('undefined/2/74', '2026-11-22 14:10:43.5+00', 2, 74, 'a-silent-3', 'HEALTHY', '{"id": "undefined/2/74", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 74, "marks": [], "nodeId": "a-silent-3", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-silent-3.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000019, "changedAtUnixMs": 1795356643500}, "silenceMs": null}, "time": "2026-11-22T14:10:43.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-3", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 61);
INSERT INTO public.cluster_event VALUES ('undefined/2/76', '2026-11-22 14:10:44+00', 2, 76, 'zone/a:Größe/1', 'BRAKE_ENGAGED', '{"id": "undefined/2/76", "data": {"term": 2, "brake": {"zone": "a:Größe/1", "reason": "2 of 3 are silent at once", "nodeIds": ["a-silent-1", "a-silent-2"], "sinceUnixMs": 1795356644000, "holdsUntilUnixMs": 1795356704000}, "index": 76, "reason": "2 of 3 are silent at once", "nodeCount": 2}, "time": "2026-11-22T14:10:44.000Z", "type": "io.muster.brake.engaged.v1", "source": "/muster/undefined/undefined", "subject": "zone/a:Größe/1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 62);
INSERT INTO public.cluster_event VALUES ('undefined/2/77', '2026-11-22 14:10:44.25+00', 2, 77, 'zone/a:Größe/1', 'BRAKE_RELEASED', '{"id": "undefined/2/77", "data": {"term": 2, "brake": {"zone": "a:Größe/1", "reason": "2 of 3 are silent at once", "nodeIds": ["a-silent-1", "a-silent-2"], "sinceUnixMs": 1795356644000, "holdsUntilUnixMs": 1795356704000}, "index": 77, "reason": "beats are back", "nodeCount": 2}, "time": "2026-11-22T14:10:44.250Z", "type": "io.muster.brake.released.v1", "source": "/muster/undefined/undefined", "subject": "zone/a:Größe/1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 63);
INSERT INTO public.cluster_event VALUES ('undefined/2/78', '2026-11-22 14:10:44.5+00', 2, 78, 'zone/a:Größe/1', 'BRAKE_ENGAGED', '{"id": "undefined/2/78", "data": {"term": 2, "brake": {"zone": "a:Größe/1", "reason": "2 of 3 are silent at once", "nodeIds": ["a-silent-1", "a-silent-2"], "sinceUnixMs": 1795356644500, "holdsUntilUnixMs": 1795356704500}, "index": 78, "reason": "2 of 3 are silent at once", "nodeCount": 2}, "time": "2026-11-22T14:10:44.500Z", "type": "io.muster.brake.engaged.v1", "source": "/muster/undefined/undefined", "subject": "zone/a:Größe/1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 64);
INSERT INTO public.cluster_event VALUES ('undefined/2/79', '2026-11-22 14:10:44.75+00', 2, 79, 'zone/a:Größe/1', 'BRAKE_GROWN', '{"id": "undefined/2/79", "data": {"term": 2, "brake": {"zone": "a:Größe/1", "reason": "3 of 3 are silent at once", "nodeIds": ["a-silent-1", "a-silent-2", "a-silent-3"], "sinceUnixMs": 1795356644500, "holdsUntilUnixMs": 1795356704500}, "index": 79, "reason": "3 of 3 are silent at once", "nodeCount": 3}, "time": "2026-11-22T14:10:44.750Z", "type": "io.muster.brake.grown.v1", "source": "/muster/undefined/undefined", "subject": "zone/a:Größe/1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 65);
INSERT INTO public.cluster_event VALUES ('undefined/2/81', '2026-11-22 14:10:45.25+00', 2, 81, 'a-silent-1', 'SUSPECT', '{"id": "undefined/2/81", "data": {"to": "SUSPECT", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 81, "marks": [], "nodeId": "a-silent-1", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-silent-1.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000017, "changedAtUnixMs": 1795356645250}, "silenceMs": 2500}, "time": "2026-11-22T14:10:45.250Z", "type": "io.muster.member.suspect.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 66);
INSERT INTO public.cluster_event VALUES ('undefined/2/83', '2026-11-22 14:12:45.75+00', 2, 83, 'a-silent-1', 'DOWN', '{"id": "undefined/2/83", "data": {"to": "DOWN", "from": "SUSPECT", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 83, "marks": [], "nodeId": "a-silent-1", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-silent-1.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000017, "changedAtUnixMs": 1795356765750}, "silenceMs": 12000.5}, "time": "2026-11-22T14:12:45.750Z", "type": "io.muster.member.down.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-1", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 67);
INSERT INTO public.cluster_event VALUES ('undefined/2/84', '2026-11-22 14:12:46+00', 2, 84, 'a-silent-2', 'SUSPECT', '{"id": "undefined/2/84", "data": {"to": "SUSPECT", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 84, "marks": [], "nodeId": "a-silent-2", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-silent-2.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000018, "changedAtUnixMs": 1795356766000}, "silenceMs": 2500}, "time": "2026-11-22T14:12:46.000Z", "type": "io.muster.member.suspect.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-2", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 68);
INSERT INTO public.cluster_event VALUES ('undefined/2/85', '2026-11-22 14:12:46.25+00', 2, 85, 'cluster', 'BRAKE_ENGAGED', '{"id": "undefined/2/85", "data": {"term": 2, "brake": {"zone": null, "reason": "1 of 3 are silent at once", "nodeIds": ["a-silent-2"], "sinceUnixMs": 1795356766250, "holdsUntilUnixMs": 1795356826250}, "index": 85, "reason": "1 of 3 are silent at once", "nodeCount": 1}, "time": "2026-11-22T14:12:46.250Z", "type": "io.muster.brake.engaged.v1", "source": "/muster/undefined/undefined", "subject": "cluster", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 69);
INSERT INTO public.cluster_event VALUES ('undefined/2/86', '2026-11-22 14:12:46.5+00', 2, 86, 'a-silent-2', 'HEALTHY', '{"id": "undefined/2/86", "data": {"to": "HEALTHY", "from": "SUSPECT", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 86, "marks": [], "nodeId": "a-silent-2", "reason": "clear: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-silent-2.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000018, "changedAtUnixMs": 1795356766500}, "silenceMs": null}, "time": "2026-11-22T14:12:46.500Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-silent-2", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 70);
INSERT INTO public.cluster_event VALUES ('undefined/2/86/1', '2026-11-22 14:12:46.5+00', 2, 86, 'cluster', 'BRAKE_RELEASED', '{"id": "undefined/2/86/1", "data": {"term": 2, "brake": {"zone": null, "reason": "1 of 3 are silent at once", "nodeIds": ["a-silent-2"], "sinceUnixMs": 1795356766250, "holdsUntilUnixMs": 1795356826250}, "index": 86, "reason": "nobody is left to protect", "nodeCount": 1}, "time": "2026-11-22T14:12:46.500Z", "type": "io.muster.brake.released.v1", "source": "/muster/undefined/undefined", "subject": "cluster", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 71);
INSERT INTO public.cluster_event VALUES ('undefined/2/87', '2026-11-22 14:12:46.75+00', 2, 87, 'cluster', 'BRAKE_ENGAGED', '{"id": "undefined/2/87", "data": {"term": 2, "brake": {"zone": null, "reason": "2 of 3 are silent at once", "nodeIds": ["a-silent-2", "a-silent-3"], "sinceUnixMs": 1795356766750, "holdsUntilUnixMs": 1795356826750}, "index": 87, "reason": "2 of 3 are silent at once", "nodeCount": 2}, "time": "2026-11-22T14:12:46.750Z", "type": "io.muster.brake.engaged.v1", "source": "/muster/undefined/undefined", "subject": "cluster", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 72);
INSERT INTO public.cluster_event VALUES ('undefined/2/88', '2026-11-22 14:12:47+00', 2, 88, 'a-joining', 'HEALTHY', '{"id": "undefined/2/88", "data": {"to": "HEALTHY", "from": "JOINING", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 88, "marks": [], "nodeId": "a-joining", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-joining.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000003, "changedAtUnixMs": 1795356767000}, "silenceMs": null}, "time": "2026-11-22T14:12:47.000Z", "type": "io.muster.member.healthy.v1", "source": "/muster/undefined/undefined", "subject": "a-joining", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 73);
INSERT INTO public.cluster_event VALUES ('undefined/2/88/1', '2026-11-22 14:12:47.5+00', 2, 88, 'a-joining', 'UPDATED', '{"id": "undefined/2/88/1", "data": {"to": "HEALTHY", "from": "HEALTHY", "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 88, "marks": ["cordoned"], "nodeId": "a-joining", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-joining.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000003, "changedAtUnixMs": 1795356767000}, "update": "cordoned with others", "silenceMs": null}, "time": "2026-11-22T14:12:47.500Z", "type": "io.muster.member.updated.v1", "source": "/muster/undefined/undefined", "subject": "a-joining", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 74);
INSERT INTO public.cluster_event VALUES ('undefined/2/88/2', '2026-11-22 14:12:47.75+00', 2, 88, 'a-late', 'JOINING', '{"id": "undefined/2/88/2", "data": {"to": "JOINING", "from": null, "member": {"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 88, "marks": [], "nodeId": "a-late", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-late.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000020, "changedAtUnixMs": 1795356767750}, "silenceMs": null}, "time": "2026-11-22T14:12:47.750Z", "type": "io.muster.member.joining.v1", "source": "/muster/undefined/undefined", "subject": "a-late", "specversion": "1.0", "datacontenttype": "application/json"}', 'cluster.events', 0, 0, 75);


--
-- Data for Name: consumer_database; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.consumer_database VALUES (true, 'cfd71d86-9ac9-4c04-bff8-8f912de02d2d');


--
-- Data for Name: consumer_format; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.consumer_format VALUES (true, 2, 1);


--
-- Data for Name: consumer_migration; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.consumer_migration VALUES (1, 1763500000000, 'LogStore1763500000000');
INSERT INTO public.consumer_migration VALUES (2, 1763700000000, 'SeveralChangesPerEntry1763700000000');
INSERT INTO public.consumer_migration VALUES (3, 1764000000000, 'LogBlocks1764000000000');
INSERT INTO public.consumer_migration VALUES (4, 1766700000000, 'MemberHistory1766700000000');
INSERT INTO public.consumer_migration VALUES (5, 1766800000000, 'MemberLives1766800000000');
INSERT INTO public.consumer_migration VALUES (6, 1766900000000, 'FailingMembers1766900000000');
INSERT INTO public.consumer_migration VALUES (7, 1767000000000, 'ColumnGrants1767000000000');
INSERT INTO public.consumer_migration VALUES (8, 1767100000000, 'LogLookups1767100000000');
INSERT INTO public.consumer_migration VALUES (9, 1767200000000, 'DatabaseId1767200000000');
INSERT INTO public.consumer_migration VALUES (10, 1767300000000, 'BlockSummaries1767300000000');


--
-- Data for Name: history_retention; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.history_retention VALUES (true, 90, '1970-01-01 00:00:00+00');


--
-- Data for Name: history_term; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.history_term VALUES ('/muster/undefined/undefined', 2, '2026-11-21 14:10:25.25+00', '2026-11-22 14:12:47.75+00', 88);


--
-- Data for Name: log_block; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: log_id; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000004');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000005');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000100');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000101');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000102');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000103');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000104');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000105');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000200');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000201');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000202');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000203');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000204');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000205');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000300');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000301');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000302');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000303');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000304');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000305');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000000');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000001');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000002');
INSERT INTO public.log_id VALUES ('01900000-0000-7000-8000-000000000003');


--
-- Data for Name: log_recent; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000004', '2026-11-21 14:10:25.004+00', '2027-01-08 16:53:15.117307+00', 0, 0, 0, 'error', 'orders', 'host-4/Größe.log', 'producer-1', 'logs.records', 'all is well', '{}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000005', '2026-11-21 14:10:25.005+00', '2027-01-08 16:53:15.117307+00', 1, 0, 0, 'fatal', 'billing', 'host-5/Größe.log', 'producer-1', 'logs.records', 'all is well', '{}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000100', '2026-11-21 14:10:26+00', '2027-01-08 16:53:15.117307+00', 2, 0, 0, 'trace', 'orders', 'host-0/Größe.log', 'producer-1', 'logs.records', 'Grüße, 你好 🌍', '{"user":"ada","Straße 🚏":""}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000101', '2026-11-21 14:10:26.001+00', '2027-01-08 16:53:15.117307+00', 3, 0, 0, 'debug', 'billing', 'host-1/Größe.log', 'producer-1', 'logs.records', 'Grüße, 你好 🌍', '{"user":"ada","Straße 🚏":""}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000102', '2026-11-21 14:10:26.002+00', '2027-01-08 16:53:15.117307+00', 4, 0, 0, 'info', 'orders', 'host-2/Größe.log', 'producer-1', 'logs.records', 'Grüße, 你好 🌍', '{"user":"ada","Straße 🚏":""}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000103', '2026-11-21 14:10:26.003+00', '2027-01-08 16:53:15.117307+00', 5, 0, 0, 'warn', 'billing', 'host-3/Größe.log', 'producer-1', 'logs.records', 'Grüße, 你好 🌍', '{"user":"ada","Straße 🚏":""}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000104', '2026-11-21 14:10:26.004+00', '2027-01-08 16:53:15.117307+00', 6, 0, 0, 'error', 'orders', 'host-4/Größe.log', 'producer-1', 'logs.records', 'Grüße, 你好 🌍', '{"user":"ada","Straße 🚏":""}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000105', '2026-11-21 14:10:26.005+00', '2027-01-08 16:53:15.117307+00', 7, 0, 0, 'fatal', 'billing', 'host-5/Größe.log', 'producer-1', 'logs.records', 'Grüße, 你好 🌍', '{"user":"ada","Straße 🚏":""}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000200', '2026-11-21 14:10:27+00', '2027-01-08 16:53:15.117307+00', 8, 0, 0, 'trace', 'orders', 'host-0/Größe.log', 'producer-1', 'logs.records', 'two
lines and a � NUL', '{"bytes":1.5e-7,"ok":false,"nothing":null}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000201', '2026-11-21 14:10:27.001+00', '2027-01-08 16:53:15.117307+00', 9, 0, 0, 'debug', 'billing', 'host-1/Größe.log', 'producer-1', 'logs.records', 'two
lines and a � NUL', '{"bytes":1.5e-7,"ok":false,"nothing":null}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000202', '2026-11-21 14:10:27.002+00', '2027-01-08 16:53:15.117307+00', 10, 0, 0, 'info', 'orders', 'host-2/Größe.log', 'producer-1', 'logs.records', 'two
lines and a � NUL', '{"bytes":1.5e-7,"ok":false,"nothing":null}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000203', '2026-11-21 14:10:27.003+00', '2027-01-08 16:53:15.117307+00', 11, 0, 0, 'warn', 'billing', 'host-3/Größe.log', 'producer-1', 'logs.records', 'two
lines and a � NUL', '{"bytes":1.5e-7,"ok":false,"nothing":null}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000204', '2026-11-21 14:10:27.004+00', '2027-01-08 16:53:15.117307+00', 12, 0, 0, 'error', 'orders', 'host-4/Größe.log', 'producer-1', 'logs.records', 'two
lines and a � NUL', '{"bytes":1.5e-7,"ok":false,"nothing":null}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000205', '2026-11-21 14:10:27.005+00', '2027-01-08 16:53:15.117307+00', 13, 0, 0, 'fatal', 'billing', 'host-5/Größe.log', 'producer-1', 'logs.records', 'two
lines and a � NUL', '{"bytes":1.5e-7,"ok":false,"nothing":null}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000300', '2026-11-21 14:10:28+00', '2027-01-08 16:53:15.117307+00', 14, 0, 0, 'trace', 'orders', 'host-0/Größe.log', 'producer-1', 'logs.records', 'it''s "quoted" \ <b>&amp;</b> $1 %s', '{"zahl":-0.1}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000301', '2026-11-21 14:10:28.001+00', '2027-01-08 16:53:15.117307+00', 15, 0, 0, 'debug', 'billing', 'host-1/Größe.log', 'producer-1', 'logs.records', 'it''s "quoted" \ <b>&amp;</b> $1 %s', '{"zahl":-0.1}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000302', '2026-11-21 14:10:28.002+00', '2027-01-08 16:53:15.117307+00', 16, 0, 0, 'info', 'orders', 'host-2/Größe.log', 'producer-1', 'logs.records', 'it''s "quoted" \ <b>&amp;</b> $1 %s', '{"zahl":-0.1}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000303', '2026-11-21 14:10:28.003+00', '2027-01-08 16:53:15.117307+00', 17, 0, 0, 'warn', 'billing', 'host-3/Größe.log', 'producer-1', 'logs.records', 'it''s "quoted" \ <b>&amp;</b> $1 %s', '{"zahl":-0.1}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000304', '2026-11-21 14:10:28.004+00', '2027-01-08 16:53:15.117307+00', 18, 0, 0, 'error', 'orders', 'host-4/Größe.log', 'producer-1', 'logs.records', 'it''s "quoted" \ <b>&amp;</b> $1 %s', '{"zahl":-0.1}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000305', '2026-11-21 14:10:28.005+00', '2027-01-08 16:53:15.117307+00', 19, 0, 0, 'fatal', 'billing', 'host-5/Größe.log', 'producer-1', 'logs.records', 'it''s "quoted" \ <b>&amp;</b> $1 %s', '{"zahl":-0.1}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000000', '2026-11-21 14:10:25+00', '2027-01-08 16:53:15.126909+00', 0, 1, 0, 'trace', 'orders', 'host-0/Größe.log', 'producer-1', 'logs.records', 'all is well', '{}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000001', '2026-11-21 14:10:25.001+00', '2027-01-08 16:53:15.126909+00', 1, 1, 0, 'debug', 'billing', 'host-1/Größe.log', 'producer-1', 'logs.records', 'all is well', '{}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000002', '2026-11-21 14:10:25.002+00', '2027-01-08 16:53:15.126909+00', 2, 1, 0, 'info', 'orders', 'host-2/Größe.log', 'producer-1', 'logs.records', 'all is well', '{}');
INSERT INTO public.log_recent VALUES ('01900000-0000-7000-8000-000000000003', '2026-11-21 14:10:25.003+00', '2027-01-08 16:53:15.126909+00', 3, 1, 0, 'warn', 'billing', 'host-3/Größe.log', 'producer-1', 'logs.records', 'all is well', '{}');


--
-- Data for Name: log_unconverted; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: member_change; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.member_change VALUES ('a-forgotten', '/muster/undefined/undefined', 1800000000000000, 1, 0, '2026-11-21 14:10:25.25+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-forgotten', '/muster/undefined/undefined', 1800000000000000, 2, 0, '2026-11-21 14:10:25.5+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-forgotten', '/muster/undefined/undefined', 1800000000000000, 4, 0, '2026-11-21 14:10:26+00', 'orders', 'zürich-1', 'HEALTHY', 'LEFT', '{}', 'left: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-leaving', '/muster/undefined/undefined', 1800000000000001, 7, 0, '2026-11-22 14:10:26.75+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-leaving', '/muster/undefined/undefined', 1800000000000001, 8, 0, '2026-11-22 14:10:27+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-leaving', '/muster/undefined/undefined', 1800000000000001, 9, 0, '2026-11-22 14:10:27.25+00', 'orders', 'zürich-1', 'HEALTHY', 'LEAVING', '{}', 'leave: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-left', '/muster/undefined/undefined', 1800000000000002, 10, 0, '2026-11-22 14:10:27.5+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-left', '/muster/undefined/undefined', 1800000000000002, 11, 0, '2026-11-22 14:10:27.75+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-left', '/muster/undefined/undefined', 1800000000000002, 12, 0, '2026-11-22 14:10:28+00', 'orders', 'zürich-1', 'HEALTHY', 'LEAVING', '{}', 'leave: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-left', '/muster/undefined/undefined', 1800000000000002, 13, 0, '2026-11-22 14:10:28.25+00', 'orders', 'zürich-1', 'LEAVING', 'LEFT', '{}', 'left: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-joining', '/muster/undefined/undefined', 1800000000000003, 14, 0, '2026-11-22 14:10:28.5+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-healthy', '/muster/undefined/undefined', 1800000000000004, 15, 0, '2026-11-22 14:10:28.75+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-healthy', '/muster/undefined/undefined', 1800000000000004, 16, 0, '2026-11-22 14:10:29+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-healthy', '/muster/undefined/undefined', 1800000000000004, 17, 0, '2026-11-22 14:10:29.25+00', 'orders', 'zürich-1', 'HEALTHY', 'DEGRADED', '{}', 'grade: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-healthy', '/muster/undefined/undefined', 1800000000000004, 18, 0, '2026-11-22 14:10:29.5+00', 'orders', 'zürich-1', 'DEGRADED', 'HEALTHY', '{}', 'grade: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-healthy', '/muster/undefined/undefined', 1800000000000004, 19, 0, '2026-11-22 14:10:29.75+00', 'orders', '東京', 'HEALTHY', 'HEALTHY', '{}', 'describe: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-degraded', '/muster/undefined/undefined', 1800000000000005, 20, 0, '2026-11-22 14:10:30+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-degraded', '/muster/undefined/undefined', 1800000000000005, 21, 0, '2026-11-22 14:10:30.25+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-degraded', '/muster/undefined/undefined', 1800000000000005, 22, 0, '2026-11-22 14:10:30.5+00', 'orders', 'zürich-1', 'HEALTHY', 'DEGRADED', '{}', 'grade: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-suspect', '/muster/undefined/undefined', 1800000000000006, 23, 0, '2026-11-22 14:10:30.75+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-suspect', '/muster/undefined/undefined', 1800000000000006, 24, 0, '2026-11-22 14:10:31+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-suspect', '/muster/undefined/undefined', 1800000000000006, 25, 0, '2026-11-22 14:10:31.25+00', 'orders', 'zürich-1', 'HEALTHY', 'SUSPECT', '{}', 'suspect: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-suspect', '/muster/undefined/undefined', 1800000000000006, 26, 0, '2026-11-22 14:10:31.5+00', 'orders', 'zürich-1', 'SUSPECT', 'HEALTHY', '{}', 'clear: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-suspect', '/muster/undefined/undefined', 1800000000000006, 27, 0, '2026-11-22 14:10:31.75+00', 'orders', 'zürich-1', 'HEALTHY', 'SUSPECT', '{}', 'suspect: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-crashed', '/muster/undefined/undefined', 1800000000000007, 28, 0, '2026-11-22 14:10:32+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-crashed', '/muster/undefined/undefined', 1800000000000007, 29, 0, '2026-11-22 14:10:32.25+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-crashed', '/muster/undefined/undefined', 1800000000000007, 30, 0, '2026-11-22 14:10:32.5+00', 'orders', 'zürich-1', 'HEALTHY', 'DOWN', '{}', 'down: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-unreachable', '/muster/undefined/undefined', 1800000000000008, 31, 0, '2026-11-22 14:10:32.75+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-unreachable', '/muster/undefined/undefined', 1800000000000008, 32, 0, '2026-11-22 14:10:33+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-unreachable', '/muster/undefined/undefined', 1800000000000008, 33, 0, '2026-11-22 14:10:33.25+00', 'orders', 'zürich-1', 'HEALTHY', 'DOWN', '{}', 'down: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-hung', '/muster/undefined/undefined', 1800000000000009, 34, 0, '2026-11-22 14:10:33.5+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-hung', '/muster/undefined/undefined', 1800000000000009, 35, 0, '2026-11-22 14:10:33.75+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-hung', '/muster/undefined/undefined', 1800000000000009, 36, 0, '2026-11-22 14:10:34+00', 'orders', 'zürich-1', 'HEALTHY', 'DOWN', '{}', 'down: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-evicted', '/muster/undefined/undefined', 1800000000000010, 37, 0, '2026-11-22 14:10:34.25+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-evicted', '/muster/undefined/undefined', 1800000000000010, 38, 0, '2026-11-22 14:10:34.5+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-evicted', '/muster/undefined/undefined', 1800000000000010, 39, 0, '2026-11-22 14:10:34.75+00', 'orders', 'zürich-1', 'HEALTHY', 'DOWN', '{}', 'down: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-flapping', '/muster/undefined/undefined', 1800000000000011, 40, 0, '2026-11-22 14:10:35+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-flapping', '/muster/undefined/undefined', 1800000000000011, 41, 0, '2026-11-22 14:10:35.25+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-flapping', '/muster/undefined/undefined', 1800000000000011, 42, 0, '2026-11-22 14:10:35.5+00', 'orders', 'zürich-1', 'HEALTHY', 'SUSPECT', '{}', 'suspect: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-flapping', '/muster/undefined/undefined', 1800000000000011, 43, 0, '2026-11-22 14:10:35.75+00', 'orders', 'zürich-1', 'SUSPECT', 'DOWN', '{}', 'down: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-flapping', '/muster/undefined/undefined', 1800000000001011, 44, 0, '2026-11-22 14:10:36+00', 'orders', 'zürich-1', 'DOWN', 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-flapping', '/muster/undefined/undefined', 1800000000001011, 45, 0, '2026-11-22 14:10:36.25+00', 'orders', 'zürich-1', 'JOINING', 'SUSPECT', '{damped}', 'suspect: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-cordoned', '/muster/undefined/undefined', 1800000000000013, 52, 0, '2026-11-22 14:10:38+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-cordoned', '/muster/undefined/undefined', 1800000000000013, 53, 0, '2026-11-22 14:10:38.25+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-cordoned', '/muster/undefined/undefined', 1800000000000013, 54, 0, '2026-11-22 14:10:38.5+00', 'orders', 'zürich-1', 'HEALTHY', 'HEALTHY', '{cordoned}', 'cordon by ada: "new" kernel
<b>&</b>', false, NULL);
INSERT INTO public.member_change VALUES ('a-drained', '/muster/undefined/undefined', 1800000000000014, 56, 0, '2026-11-22 14:10:39+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-drained', '/muster/undefined/undefined', 1800000000000014, 57, 0, '2026-11-22 14:10:39.25+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-drained', '/muster/undefined/undefined', 1800000000000014, 58, 0, '2026-11-22 14:10:39.5+00', 'orders', 'zürich-1', 'HEALTHY', 'HEALTHY', '{draining}', 'drain by ada: "new" kernel
<b>&</b>', false, NULL);
INSERT INTO public.member_change VALUES ('a-back', '/muster/undefined/undefined', 1800000000000015, 60, 0, '2026-11-22 14:10:40+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-back', '/muster/undefined/undefined', 1800000000000015, 61, 0, '2026-11-22 14:10:40.25+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-back', '/muster/undefined/undefined', 1800000000000015, 62, 0, '2026-11-22 14:10:40.5+00', 'orders', 'zürich-1', 'HEALTHY', 'HEALTHY', '{cordoned}', 'cordon by ada: "new" kernel
<b>&</b>', false, NULL);
INSERT INTO public.member_change VALUES ('a-back', '/muster/undefined/undefined', 1800000000000015, 63, 0, '2026-11-22 14:10:40.75+00', 'orders', 'zürich-1', 'HEALTHY', 'HEALTHY', '{cordoned,draining}', 'drain by ada: "new" kernel
<b>&</b>', false, NULL);
INSERT INTO public.member_change VALUES ('a-back', '/muster/undefined/undefined', 1800000000000015, 64, 0, '2026-11-22 14:10:41+00', 'orders', 'zürich-1', 'HEALTHY', 'HEALTHY', '{}', 'uncordon by ada: "new" kernel
<b>&</b>', false, NULL);
INSERT INTO public.member_change VALUES ('a-harmful', '/muster/undefined/undefined', 1800000000000016, 65, 0, '2026-11-22 14:10:41.25+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-harmful', '/muster/undefined/undefined', 1800000000000016, 66, 0, '2026-11-22 14:10:41.5+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-harmful', '/muster/undefined/undefined', 1800000000000016, 67, 0, '2026-11-22 14:10:41.75+00', 'orders', 'zürich-1', 'HEALTHY', 'DOWN', '{}', 'evict by ada: "new" kernel
<b>&</b>', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-1', '/muster/undefined/undefined', 1800000000000017, 69, 0, '2026-11-22 14:10:42.25+00', 'orders', 'a:Größe/1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-1', '/muster/undefined/undefined', 1800000000000017, 70, 0, '2026-11-22 14:10:42.5+00', 'orders', 'a:Größe/1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-2', '/muster/undefined/undefined', 1800000000000018, 71, 0, '2026-11-22 14:10:42.75+00', 'orders', 'a:Größe/1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-2', '/muster/undefined/undefined', 1800000000000018, 72, 0, '2026-11-22 14:10:43+00', 'orders', 'a:Größe/1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-3', '/muster/undefined/undefined', 1800000000000019, 73, 0, '2026-11-22 14:10:43.25+00', 'orders', 'a:Größe/1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-3', '/muster/undefined/undefined', 1800000000000019, 74, 0, '2026-11-22 14:10:43.5+00', 'orders', 'a:Größe/1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-1', '/muster/undefined/undefined', 1800000000000017, 81, 0, '2026-11-22 14:10:45.25+00', 'orders', 'a:Größe/1', 'HEALTHY', 'SUSPECT', '{}', 'suspect: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-1', '/muster/undefined/undefined', 1800000000000017, 83, 0, '2026-11-22 14:12:45.75+00', 'orders', 'a:Größe/1', 'SUSPECT', 'DOWN', '{}', 'down: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-2', '/muster/undefined/undefined', 1800000000000018, 84, 0, '2026-11-22 14:12:46+00', 'orders', 'a:Größe/1', 'HEALTHY', 'SUSPECT', '{}', 'suspect: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-silent-2', '/muster/undefined/undefined', 1800000000000018, 86, 0, '2026-11-22 14:12:46.5+00', 'orders', 'a:Größe/1', 'SUSPECT', 'HEALTHY', '{}', 'clear: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-joining', '/muster/undefined/undefined', 1800000000000003, 88, 0, '2026-11-22 14:12:47+00', 'orders', 'zürich-1', 'JOINING', 'HEALTHY', '{}', 'admit: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);
INSERT INTO public.member_change VALUES ('a-joining', '/muster/undefined/undefined', 1800000000000003, 88, 1, '2026-11-22 14:12:47.5+00', 'orders', 'zürich-1', 'HEALTHY', 'HEALTHY', '{cordoned}', 'cordoned with others', false, NULL);
INSERT INTO public.member_change VALUES ('a-late', '/muster/undefined/undefined', 1800000000000020, 88, 2, '2026-11-22 14:12:47.75+00', 'orders', 'zürich-1', NULL, 'JOINING', '{}', 'join: als wäre nichts gewesen, 何もなかった, 🚀', false, NULL);


--
-- Data for Name: member_life; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.member_life VALUES ('a-back', '/muster/undefined/undefined', '{1800000000000015,60,0}', '2026-11-22 14:10:40+00', true, '{1800000000000015,64,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-cordoned', '/muster/undefined/undefined', '{1800000000000013,52,0}', '2026-11-22 14:10:38+00', true, '{1800000000000013,54,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-crashed', '/muster/undefined/undefined', '{1800000000000007,28,0}', '2026-11-22 14:10:32+00', true, '{1800000000000007,30,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-degraded', '/muster/undefined/undefined', '{1800000000000005,20,0}', '2026-11-22 14:10:30+00', true, '{1800000000000005,22,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-drained', '/muster/undefined/undefined', '{1800000000000014,56,0}', '2026-11-22 14:10:39+00', true, '{1800000000000014,58,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-evicted', '/muster/undefined/undefined', '{1800000000000010,37,0}', '2026-11-22 14:10:34.25+00', true, '{1800000000000010,39,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-flapping', '/muster/undefined/undefined', '{1800000000000011,40,0}', '2026-11-22 14:10:35+00', true, '{1800000000001011,45,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-forgotten', '/muster/undefined/undefined', '{1800000000000000,1,0}', '2026-11-21 14:10:25.25+00', true, '{1800000000000000,4,0}', '2026-11-21 14:10:26+00', 'orders');
INSERT INTO public.member_life VALUES ('a-harmful', '/muster/undefined/undefined', '{1800000000000016,65,0}', '2026-11-22 14:10:41.25+00', true, '{1800000000000016,67,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-healthy', '/muster/undefined/undefined', '{1800000000000004,15,0}', '2026-11-22 14:10:28.75+00', true, '{1800000000000004,19,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-hung', '/muster/undefined/undefined', '{1800000000000009,34,0}', '2026-11-22 14:10:33.5+00', true, '{1800000000000009,36,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-joining', '/muster/undefined/undefined', '{1800000000000003,14,0}', '2026-11-22 14:10:28.5+00', true, '{1800000000000003,88,1}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-late', '/muster/undefined/undefined', '{1800000000000020,88,2}', '2026-11-22 14:12:47.75+00', true, '{1800000000000020,88,2}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-leaving', '/muster/undefined/undefined', '{1800000000000001,7,0}', '2026-11-22 14:10:26.75+00', true, '{1800000000000001,9,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-left', '/muster/undefined/undefined', '{1800000000000002,10,0}', '2026-11-22 14:10:27.5+00', true, '{1800000000000002,13,0}', '2026-11-22 14:10:28.25+00', 'orders');
INSERT INTO public.member_life VALUES ('a-silent-1', '/muster/undefined/undefined', '{1800000000000017,69,0}', '2026-11-22 14:10:42.25+00', true, '{1800000000000017,83,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-silent-2', '/muster/undefined/undefined', '{1800000000000018,71,0}', '2026-11-22 14:10:42.75+00', true, '{1800000000000018,86,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-silent-3', '/muster/undefined/undefined', '{1800000000000019,73,0}', '2026-11-22 14:10:43.25+00', true, '{1800000000000019,74,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-suspect', '/muster/undefined/undefined', '{1800000000000006,23,0}', '2026-11-22 14:10:30.75+00', true, '{1800000000000006,27,0}', 'infinity', 'orders');
INSERT INTO public.member_life VALUES ('a-unreachable', '/muster/undefined/undefined', '{1800000000000008,31,0}', '2026-11-22 14:10:32.75+00', true, '{1800000000000008,33,0}', 'infinity', 'orders');


--
-- Data for Name: member_state; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.member_state VALUES ('a-back', 1800000000000015, 2, 64, 'HEALTHY', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 64, "marks": [], "nodeId": "a-back", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-back.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000015, "changedAtUnixMs": 1795356640250}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-cordoned', 1800000000000013, 2, 54, 'HEALTHY', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 54, "marks": ["cordoned"], "nodeId": "a-cordoned", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-cordoned.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000013, "changedAtUnixMs": 1795356638250}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-crashed', 1800000000000007, 2, 30, 'DOWN', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 30, "marks": [], "nodeId": "a-crashed", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-crashed.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000007, "changedAtUnixMs": 1795356632500}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-degraded', 1800000000000005, 2, 22, 'DEGRADED', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 22, "marks": [], "nodeId": "a-degraded", "reason": "grade: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DEGRADED", "httpUrl": "http://a-degraded.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000005, "changedAtUnixMs": 1795356630500}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-left', 1800000000000002, 2, 13, 'LEFT', '{"v": 1, "tags": {}, "term": 2, "zone": "zürich-1", "index": 13, "marks": [], "nodeId": "a-left", "reason": "left: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEFT", "httpUrl": null, "service": "orders", "probeUrl": null, "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000002, "changedAtUnixMs": 1795356628250}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-drained', 1800000000000014, 2, 58, 'HEALTHY', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 58, "marks": ["draining"], "nodeId": "a-drained", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-drained.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000014, "changedAtUnixMs": 1795356639250}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-evicted', 1800000000000010, 2, 39, 'DOWN', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 39, "marks": [], "nodeId": "a-evicted", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-evicted.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000010, "changedAtUnixMs": 1795356634750}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-flapping', 1800000000001011, 2, 45, 'SUSPECT', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 45, "marks": ["damped"], "nodeId": "a-flapping", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-flapping.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000001011, "changedAtUnixMs": 1795356636250}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-forgotten', 1800000000000000, 2, 4, 'LEFT', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 4, "marks": [], "nodeId": "a-forgotten", "reason": "left: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEFT", "httpUrl": "http://a-forgotten.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000000, "changedAtUnixMs": 1795270226000}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-harmful', 1800000000000016, 2, 67, 'DOWN', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 67, "marks": [], "nodeId": "a-harmful", "reason": "evict by ada: \"new\" kernel\n<b>&</b>", "status": "DOWN", "httpUrl": "http://a-harmful.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000016, "changedAtUnixMs": 1795356641750}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-healthy', 1800000000000004, 2, 19, 'HEALTHY', '{"v": 1, "tags": {"build": "8"}, "term": 2, "zone": "東京", "index": 19, "marks": [], "nodeId": "a-healthy", "reason": "grade: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-moved.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000004, "changedAtUnixMs": 1795356629500}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-hung', 1800000000000009, 2, 36, 'DOWN', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 36, "marks": [], "nodeId": "a-hung", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-hung.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000009, "changedAtUnixMs": 1795356634000}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-joining', 1800000000000003, 2, 88, 'HEALTHY', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 88, "marks": ["cordoned"], "nodeId": "a-joining", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-joining.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000003, "changedAtUnixMs": 1795356767000}', '2026-11-21 14:10:25.125+00', 1);
INSERT INTO public.member_state VALUES ('a-late', 1800000000000020, 2, 88, 'JOINING', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 88, "marks": [], "nodeId": "a-late", "reason": "join: als wäre nichts gewesen, 何もなかった, 🚀", "status": "JOINING", "httpUrl": "http://a-late.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000020, "changedAtUnixMs": 1795356767750}', '2026-11-21 14:10:25.125+00', 2);
INSERT INTO public.member_state VALUES ('a-leaving', 1800000000000001, 2, 9, 'LEAVING', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 9, "marks": [], "nodeId": "a-leaving", "reason": "leave: als wäre nichts gewesen, 何もなかった, 🚀", "status": "LEAVING", "httpUrl": "http://a-leaving.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000001, "changedAtUnixMs": 1795356627250}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-silent-1', 1800000000000017, 2, 83, 'DOWN', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 83, "marks": [], "nodeId": "a-silent-1", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-silent-1.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000017, "changedAtUnixMs": 1795356765750}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-silent-2', 1800000000000018, 2, 86, 'HEALTHY', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 86, "marks": [], "nodeId": "a-silent-2", "reason": "clear: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-silent-2.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000018, "changedAtUnixMs": 1795356766500}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-silent-3', 1800000000000019, 2, 74, 'HEALTHY', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "a:Größe/1", "index": 74, "marks": [], "nodeId": "a-silent-3", "reason": "admit: als wäre nichts gewesen, 何もなかった, 🚀", "status": "HEALTHY", "httpUrl": "http://a-silent-3.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000019, "changedAtUnixMs": 1795356643500}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-suspect', 1800000000000006, 2, 27, 'SUSPECT', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 27, "marks": [], "nodeId": "a-suspect", "reason": "suspect: als wäre nichts gewesen, 何もなかった, 🚀", "status": "SUSPECT", "httpUrl": "http://a-suspect.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000006, "changedAtUnixMs": 1795356631750}', '2026-11-21 14:10:25.125+00', 0);
INSERT INTO public.member_state VALUES ('a-unreachable', 1800000000000008, 2, 33, 'DOWN', '{"v": 1, "tags": {"build": "7", "empty": "", "Grüße": "你好 🌍"}, "term": 2, "zone": "zürich-1", "index": 33, "marks": [], "nodeId": "a-unreachable", "reason": "down: als wäre nichts gewesen, 何もなかった, 🚀", "status": "DOWN", "httpUrl": "http://a-unreachable.example:8082", "service": "orders", "probeUrl": "tcp://[fd00::7]:9000", "resources": {"cores": 2.5, "memoryBytes": 4294967296}, "incarnation": 1800000000000008, "changedAtUnixMs": 1795356633250}', '2026-11-21 14:10:25.125+00', 0);


--
-- Name: consumer_migration_id_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.consumer_migration_id_seq', 10, true);


--
-- Name: log_block_block_seq; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.log_block_block_seq', 1, false);


--
-- Name: log_view_written_unix_seconds; Type: SEQUENCE SET; Schema: public; Owner: -
--

SELECT pg_catalog.setval('public.log_view_written_unix_seconds', 1799427195, true);


--
-- Name: consumer_migration PK_a1180f4a798bfc351f3c0f1309c; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.consumer_migration
    ADD CONSTRAINT "PK_a1180f4a798bfc351f3c0f1309c" PRIMARY KEY (id);


--
-- Name: bus_position bus_position_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.bus_position
    ADD CONSTRAINT bus_position_pkey PRIMARY KEY (consumer_group, topic, topic_partition);


--
-- Name: cluster_event cluster_event_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cluster_event
    ADD CONSTRAINT cluster_event_pkey PRIMARY KEY (event_id, "time");


--
-- Name: cluster_event cluster_event_topic_topic_generation_topic_partition_topic__key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.cluster_event
    ADD CONSTRAINT cluster_event_topic_topic_generation_topic_partition_topic__key UNIQUE (topic, topic_generation, topic_partition, topic_offset);


--
-- Name: consumer_database consumer_database_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.consumer_database
    ADD CONSTRAINT consumer_database_pkey PRIMARY KEY (is_only_row);


--
-- Name: consumer_format consumer_format_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.consumer_format
    ADD CONSTRAINT consumer_format_pkey PRIMARY KEY (is_only_row);


--
-- Name: history_retention history_retention_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.history_retention
    ADD CONSTRAINT history_retention_pkey PRIMARY KEY (is_only_row);


--
-- Name: history_term history_term_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.history_term
    ADD CONSTRAINT history_term_pkey PRIMARY KEY (source, term);


--
-- Name: log_block_data log_block_data_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_block_data
    ADD CONSTRAINT log_block_data_pkey PRIMARY KEY (block, week);


--
-- Name: log_block log_block_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_block
    ADD CONSTRAINT log_block_pkey PRIMARY KEY (stored_at, block);


--
-- Name: log_id log_id_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_id
    ADD CONSTRAINT log_id_pkey PRIMARY KEY (id);


--
-- Name: log_unconverted log_record_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_unconverted
    ADD CONSTRAINT log_record_pkey PRIMARY KEY (id);


--
-- Name: log_unconverted log_record_topic_topic_generation_topic_partition_topic_off_key; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.log_unconverted
    ADD CONSTRAINT log_record_topic_topic_generation_topic_partition_topic_off_key UNIQUE (topic, topic_generation, topic_partition, topic_offset);


--
-- Name: member_change member_change_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.member_change
    ADD CONSTRAINT member_change_pkey PRIMARY KEY (node_id, source, incarnation, log_index, log_ordinal);


--
-- Name: member_life member_life_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.member_life
    ADD CONSTRAINT member_life_pkey PRIMARY KEY (node_id, source);


--
-- Name: member_state member_state_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.member_state
    ADD CONSTRAINT member_state_pkey PRIMARY KEY (node_id);


--
-- Name: cluster_event_node_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX cluster_event_node_time ON public.cluster_event USING btree (node_id, "time" DESC, event_id DESC);


--
-- Name: cluster_event_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX cluster_event_time ON public.cluster_event USING btree ("time" DESC, event_id DESC);


--
-- Name: log_block_ids; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_block_ids ON public.log_block USING gin (id_terms) WITH (fastupdate=off) WHERE (id_terms IS NOT NULL);


--
-- Name: log_block_service; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_block_service ON public.log_block USING btree (service, newest, oldest);


--
-- Name: log_block_terms; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_block_terms ON public.log_block USING gin (terms) WITH (gin_pending_list_limit='2048');


--
-- Name: log_block_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_block_time ON public.log_block USING btree (newest, block, oldest);


--
-- Name: log_block_unindexed; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_block_unindexed ON public.log_block USING btree (newest) WHERE (id_terms IS NULL);


--
-- Name: log_recent_id; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_recent_id ON public.log_recent USING btree (id);


--
-- Name: log_recent_service; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_recent_service ON public.log_recent USING btree (service, "time");


--
-- Name: log_recent_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_recent_time ON public.log_recent USING btree ("time");


--
-- Name: log_record_message_trigrams; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_record_message_trigrams ON public.log_unconverted USING gin (message public.gin_trgm_ops);


--
-- Name: log_record_service_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_record_service_time ON public.log_unconverted USING btree (service, "time" DESC, id DESC);


--
-- Name: log_record_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_record_time ON public.log_unconverted USING btree ("time" DESC, id DESC);


--
-- Name: log_record_trouble_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX log_record_trouble_time ON public.log_unconverted USING btree (level, "time" DESC, id DESC) WHERE (level = ANY (ARRAY['warn'::text, 'error'::text, 'fatal'::text]));


--
-- Name: member_change_order; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX member_change_order ON public.member_change USING btree (node_id, source, incarnation, log_index, log_ordinal, "time");


--
-- Name: member_change_service; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX member_change_service ON public.member_change USING btree (service, node_id);


--
-- Name: member_change_snapshot; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX member_change_snapshot ON public.member_change USING btree (node_id) WHERE is_snapshot;


--
-- Name: member_life_left; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX member_life_left ON public.member_life USING btree (left_at);


--
-- Name: member_life_service; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX member_life_service ON public.member_life USING btree (service, source, left_at);


--
-- Name: cluster_event derive_history; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER derive_history AFTER INSERT ON public.cluster_event REFERENCING NEW TABLE AS added FOR EACH STATEMENT EXECUTE FUNCTION public.derive_history();


--
-- Name: cluster_event derive_history_failing; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER derive_history_failing AFTER INSERT ON public.cluster_event REFERENCING NEW TABLE AS added FOR EACH STATEMENT EXECUTE FUNCTION public.derive_history_failing();


--
-- Name: member_change derive_lives; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER derive_lives AFTER INSERT ON public.member_change REFERENCING NEW TABLE AS added FOR EACH STATEMENT EXECUTE FUNCTION public.derive_lives();


--
-- Name: log_record log_record_delete; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER log_record_delete INSTEAD OF DELETE ON public.log_record FOR EACH ROW EXECUTE FUNCTION public.log_record_delete();


--
-- Name: log_record log_record_insert; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER log_record_insert INSTEAD OF INSERT ON public.log_record FOR EACH ROW EXECUTE FUNCTION public.log_record_insert();


--
-- Name: log_record log_record_update; Type: TRIGGER; Schema: public; Owner: -
--

CREATE TRIGGER log_record_update INSTEAD OF UPDATE ON public.log_record FOR EACH ROW EXECUTE FUNCTION public.log_record_update();


--
-- PostgreSQL database dump complete
--



