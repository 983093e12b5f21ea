-- SPDX-License-Identifier: MIT

-- Multiplies the rows that the server has written, to those of a year. year_fill.go replaces the names with a dollar sign.

SET work_mem = '256MB';

CREATE TEMP VIEW guests AS
SELECT n, $first + n * $step AS id, n % 100 = 0 AS is_erased, 1 + n * 365 / ($guests + 1) AS day,
	now() - interval '365 days' * (1 - n / ($guests + 1.0)) AS at
FROM generate_series(1::bigint, $guests) n;

CREATE TEMP TABLE model AS SELECT split_part(doc_key, '/', 2) AS id FROM doc_player WHERE data IS NOT NULL LIMIT 1;

-- Guests, with one entry of history each. An erased guest keeps only a record.
INSERT INTO doc_troupe_account
SELECT 'troupe_account/' || g.id, generation, epoch, seq, schema_version,
	CASE WHEN is_erased THEN json_build_object('Version', 2, 'ID', g.id, 'Erased', extract(epoch FROM at)::bigint)::text
		ELSE replace(data, m.id, g.id::text) END,
	0, 0, CASE WHEN is_erased THEN extract(epoch FROM at) ELSE 0 END
FROM guests g, model m, doc_troupe_account WHERE doc_key = 'troupe_account/' || m.id;

DELETE FROM doc_troupe_account_search; -- 3cb83bd7 does not record that the index is complete

INSERT INTO doc_player
SELECT 'player/' || g.id, generation, epoch, seq, schema_version, data, ix_outbox_due
FROM guests g, (SELECT * FROM doc_player WHERE data IS NOT NULL LIMIT 1) p WHERE NOT is_erased;

INSERT INTO doc_player_history
SELECT replace(doc_key, m.id, g.id::text), generation, epoch, seq, schema_version,
	'{"time":' || to_json(at) || substr(data, strpos(data, ',')), extract(epoch FROM at) * 1000000
FROM guests g, model m, (SELECT * FROM doc_player_history WHERE strpos(doc_key, (SELECT id FROM model)) > 0 ORDER BY doc_key LIMIT 1) h
WHERE NOT is_erased;

-- Finished matches as 3cb83bd7 has left them, with 0 in the index, and their rooms before the purge.
CREATE TEMP VIEW matches AS SELECT lpad(n::text, 26, '0') AS name FROM generate_series(1, $guests) n;
INSERT INTO doc_troupe_match SELECT 'troupe.matchmaking.match/@' || name, 0, 0, 3, 1, NULL, 0 FROM matches;
INSERT INTO doc_troupe_room SELECT 'duel/@' || name, 0, 0, 3, 1, NULL, NULL FROM matches;
INSERT INTO doc_duel SELECT 'duel/@' || name, 0, 0, 3, 1, NULL FROM matches;

-- An operator's action for one guest in 10, and a finished job for one in 1,000.
INSERT INTO doc_troupe_audit
SELECT key, generation, epoch, seq, schema_version,
	(data::jsonb || jsonb_build_object('id', key, 'at', at, 'actor', 'player/' || id, 'detail', 'account ' || id))::text,
	ix_user, left(encode(sha256(('player/' || id)::bytea), 'hex'), 24)
FROM guests, concat(lpad(to_hex((extract(epoch FROM at) * 1000000)::bigint), 16, '0'), left(md5(n::text), 16)) key,
	(SELECT * FROM doc_troupe_audit WHERE data LIKE '%export account%' LIMIT 1) a
WHERE n % 10 = 0;

INSERT INTO doc_troupe_job
SELECT doc_key || n, generation, epoch, seq, schema_version, replace(data, '"gift"', '"gift' || n || '"'), ix_name || n
FROM generate_series(1, $guests / 1000) n, doc_troupe_job;

-- 365 daily and 53 weekly seasons before the current ones. Each guest has an entry in one season of each board.
CREATE TEMP TABLE boards (board, days, seasons) AS VALUES ('daily', 1, 365), ('weekly', 7, 53);

CREATE TEMP VIEW entries AS
SELECT board, n, 1 + (day - 1) / days AS season, 'player'::bytea || '\xfe'::bytea || id::text::bytea AS player
FROM guests, boards WHERE NOT is_erased;

UPDATE doc_troupe_leaderboard_player
SET doc_key = left(doc_key, -1) || seasons + 1, data = json_build_object('Board', board, 'Season', seasons + 1)
FROM boards WHERE data::jsonb->>'Board' = board;

UPDATE doc_troupe_leaderboard
SET data = jsonb_set(data::jsonb, '{Season,Number}', to_jsonb(seasons + 1)) || jsonb_build_object('Sequence', $guests + 1000)
FROM boards WHERE doc_key = 'troupe_leaderboard/@' || board;

UPDATE doc_troupe_leaderboard_seasons
SET data = (
	SELECT json_build_object('Seasons', json_agg(json_build_object('Paid', true, 'Season', json_build_object(
		'Board', board, 'Number', s,
		'Start', now() - interval '1 day' * days * (seasons - s + 1), 'End', now() - interval '1 day' * days * (seasons - s))) ORDER BY s))
	FROM generate_series(1, seasons) s)
FROM boards WHERE doc_key = 'troupe_leaderboard/@' || board;

INSERT INTO doc_troupe_leaderboard_player
SELECT (left(encode(sha256(player), 'hex'), 24) || '/' || board || '/' || season) COLLATE "C", 0, 0, 1, 1,
	'{"Board":"' || board || '","Season":' || season || '}'
FROM entries ORDER BY 1;

-- leaderboard/record.go has the format of a record.
INSERT INTO doc_troupe_leaderboard_page
SELECT board || '/' || season || '/w' || max(n), 0, 0, 1, 1,
	json_build_object('Group', board || '/' || season, 'Written', max(n), 'Records', replace(encode(string_agg(
		int4send(slot) || int8send(n % 100) || int8send(n) || int2send(length(player)::smallint) || '\x07'::bytea || player || 'Veteran'::bytea,
		''::bytea), 'base64'), E'\n', '')),
	board || '/' || season
FROM (SELECT *, (row_number() OVER (PARTITION BY board, season ORDER BY n) - 1)::int AS slot FROM entries) e
GROUP BY board, season, slot / 128;
