/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: 127.0.0.1    Database: test
-- ------------------------------------------------------
-- Server version	10.11.19-MariaDB-0+deb12u1

/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;
/*!40101 SET @OLD_CHARACTER_SET_RESULTS=@@CHARACTER_SET_RESULTS */;
/*!40101 SET @OLD_COLLATION_CONNECTION=@@COLLATION_CONNECTION */;
/*!40101 SET NAMES utf8mb4 */;
/*!40103 SET @OLD_TIME_ZONE=@@TIME_ZONE */;
/*!40103 SET TIME_ZONE='+00:00' */;
/*!40014 SET @OLD_UNIQUE_CHECKS=@@UNIQUE_CHECKS, UNIQUE_CHECKS=0 */;
/*!40014 SET @OLD_FOREIGN_KEY_CHECKS=@@FOREIGN_KEY_CHECKS, FOREIGN_KEY_CHECKS=0 */;
/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
/*!40111 SET @OLD_SQL_NOTES=@@SQL_NOTES, SQL_NOTES=0 */;

--
-- Table structure for table `compat_account`
--

DROP TABLE IF EXISTS `compat_account`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_account` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_outbox_due` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_account_ix_outbox_due` (`ix_outbox_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_account`
--

LOCK TABLES `compat_account` WRITE;
/*!40000 ALTER TABLE `compat_account` DISABLE KEYS */;
INSERT INTO `compat_account` VALUES
(0x706C617965722F31,1,51,4294967297,1,'{\"Gold\":0,\"Bag\":{\"acknowledged\":1,\"pending 1\":1,\"pending 2\":1,\"probe\":6},\"Notes\":null,\"Gifts\":null,\"Quests\":null,\"Outbox\":{\"Due\":1798269466713215,\"Sent\":14,\"SentAt\":1798269463713215,\"Last\":{\"Era\":1798269459986946,\"Seq\":17},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":14,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChcKCHNlbmRlciAxEglpbiBvdXRib3gYCQ==\",\"At\":1798269463713215}],\"Deleted\":false}}',1798269466713215),
(0x706C617965722F32,1,37,4294967296,1,'{\"Gold\":9,\"Bag\":null,\"Notes\":null,\"Gifts\":[{\"From\":\"sender 1\",\"Text\":\"processed\",\"Gold\":9}],\"Quests\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798269459986946,\"Seq\":9},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F33,1,49,4294967297,1,'{\"Gold\":31,\"Bag\":null,\"Notes\":null,\"Gifts\":[{\"From\":\"sender 5\",\"Text\":\"processed, in stream and outbox\",\"Gold\":31}],\"Quests\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798269459986946,\"Seq\":20},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F34,1,18,4294967297,1,'{\"Gold\":0,\"Bag\":null,\"Notes\":null,\"Gifts\":null,\"Quests\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798269459986946,\"Seq\":10},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F35,1,38,4294967300,1,'{\"Gold\":0,\"Bag\":{\"in outbox\":1},\"Notes\":null,\"Gifts\":null,\"Quests\":null,\"Outbox\":{\"Due\":1798269465858849,\"Sent\":4,\"SentAt\":1798269462883831,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":1,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":3,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"Ci0KCHNlbmRlciA1Eh9wcm9jZXNzZWQsIGluIHN0cmVhbSBhbmQgb3V0Ym94GB8=\",\"At\":1798269462858849},{\"Number\":2,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":3,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CiIKCHNlbmRlciA1EhRpbiBzdHJlYW0gYW5kIG91dGJveBgU\",\"At\":1798269462865908},{\"Number\":3,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":3,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChcKCHNlbmRlciA1EglpbiBvdXRib3gYCQ==\",\"At\":1798269462879910},{\"Number\":4,\"To\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Method\":\"purchase\",\"Args\":\"eyJCdXllciI6NSwiSXRlbSI6ImluIG91dGJveCJ9\",\"At\":1798269462883831}],\"Deleted\":false}}',1798269465858849),
(0x706C617965722F36,1,55,4294967299,1,'{\"Gold\":0,\"Bag\":null,\"Notes\":null,\"Gifts\":null,\"Quests\":null,\"Outbox\":{\"Due\":1798269473728017,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CiIKCHNlbmRlciA2EhRkdWUgaW4gdGhlIHllYXIgMjIwMBgU\",\"At\":7258118400000000},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChcKCHNlbmRlciA2EglvdmVyZHVlIDIYCQ==\",\"At\":1798269473729017},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChcKCHNlbmRlciA2EglvdmVyZHVlIDEYCQ==\",\"At\":1798269473728017}],\"Deleted\":false}}',1798269473728017),
(0x706C617965722F37,1,19,4294967299,1,'{\"Gold\":0,\"Bag\":null,\"Notes\":[\"hunt started\"],\"Gifts\":null,\"Quests\":[{\"Chart\":\"hunt\",\"Version\":\"704c2e0a\",\"Boxes\":\"$bonus:z3i3y0h9tfcw root:s:both(both:a:boar,(wolf:o:2:1eiejfr4r))\",\"Seed\":101038668222266971,\"Acts\":1}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F38,1,54,4294967297,1,'{\"Gold\":0,\"Bag\":null,\"Notes\":null,\"Gifts\":null,\"Quests\":[{\"Chart\":\"nap\",\"Version\":\"a21bc12d\",\"Boxes\":\"root:s:doze(doze:w:my437q9v)\",\"Seed\":12137575773595123122,\"Acts\":0}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0);
/*!40000 ALTER TABLE `compat_account` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_mq`
--

DROP TABLE IF EXISTS `compat_mq`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_mq` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_mq`
--

LOCK TABLES `compat_mq` WRITE;
/*!40000 ALTER TABLE `compat_mq` DISABLE KEYS */;
INSERT INTO `compat_mq` VALUES
(0x6D712F30,1,50,4294967296,1,'{\"Era\":1798269459986946,\"Floor\":15,\"Read\":15,\"ReadAt\":1798269461862797991,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":13}],\"Layout\":{\"Cluster\":1,\"Servers\":[\"n1\"],\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_rollout`
--

DROP TABLE IF EXISTS `compat_rollout`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_rollout` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_set` varbinary(255) NOT NULL DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_rollout_ix_set` (`ix_set`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_rollout`
--

LOCK TABLES `compat_rollout` WRITE;
/*!40000 ALTER TABLE `compat_rollout` DISABLE KEYS */;
INSERT INTO `compat_rollout` VALUES
(0x726F6C6C6F75742F40636861727473,1,52,4294967296,1,'{\"Set\":\"charts\",\"Seq\":1798269461027,\"Base\":{\"ID\":\"5c25354b21da6b30\",\"Act\":1798269461027},\"Next\":{\"ID\":\"\",\"Act\":0},\"Reach\":{\"Nodes\":null,\"Since\":0,\"Share\":0,\"Only\":null},\"Before\":[{\"ID\":\"\",\"Act\":0}],\"Kept\":[{\"ID\":\"5c25354b21da6b30\",\"Bytes\":812}],\"Acts\":[{\"At\":\"2026-12-26T07:17:41.027130174+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"5c25354b21da6b30\",\"To\":\"\",\"Why\":\"double reward\"}],\"Taken\":[]}',0x636861727473),
(0x726F6C6C6F75742F40707269636573,1,53,4294967296,1,'{\"Set\":\"prices\",\"Seq\":1798269460973,\"Base\":{\"ID\":\"ee5cc099744037ff\",\"Act\":1798269460957},\"Next\":{\"ID\":\"6233ca7bea0f20dc\",\"Act\":1798269460973},\"Reach\":{\"Nodes\":null,\"Since\":0,\"Share\":0,\"Only\":[{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"}]},\"Before\":[{\"ID\":\"\",\"Act\":0},{\"ID\":\"df9f101a208a11c4\",\"Act\":1798269460912},{\"ID\":\"f9b0b85c067a7e37\",\"Act\":1798269460937}],\"Kept\":[{\"ID\":\"df9f101a208a11c4\",\"Bytes\":20},{\"ID\":\"f9b0b85c067a7e37\",\"Bytes\":20},{\"ID\":\"ee5cc099744037ff\",\"Bytes\":20},{\"ID\":\"6233ca7bea0f20dc\",\"Bytes\":20}],\"Acts\":[{\"At\":\"2026-12-26T07:17:40.912576865+00:00\",\"By\":\"operator\",\"Do\":\"apply\",\"Version\":\"df9f101a208a11c4\",\"To\":\"\",\"Why\":\"sword 10\"},{\"At\":\"2026-12-26T07:17:40.937179835+00:00\",\"By\":\"operator\",\"Do\":\"apply\",\"Version\":\"f9b0b85c067a7e37\",\"To\":\"\",\"Why\":\"sword 20\"},{\"At\":\"2026-12-26T07:17:40.957755272+00:00\",\"By\":\"operator\",\"Do\":\"apply\",\"Version\":\"ee5cc099744037ff\",\"To\":\"\",\"Why\":\"sword 30\"},{\"At\":\"2026-12-26T07:17:40.973317533+00:00\",\"By\":\"tester\",\"Do\":\"apply\",\"Version\":\"6233ca7bea0f20dc\",\"To\":\"player/1\",\"Why\":\"sword 40\"}],\"Taken\":null}',0x707269636573);
/*!40000 ALTER TABLE `compat_rollout` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_rollout_part`
--

DROP TABLE IF EXISTS `compat_rollout_part`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_rollout_part` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_of` varbinary(255) NOT NULL DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_rollout_part_ix_of` (`ix_of`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_rollout_part`
--

LOCK TABLES `compat_rollout_part` WRITE;
/*!40000 ALTER TABLE `compat_rollout_part` DISABLE KEYS */;
INSERT INTO `compat_rollout_part` VALUES
(0x6368617274732F356332353335346232316461366233302F30303030,1,11,4294967297,1,'{\"Of\":\"charts/5c25354b21da6b30\",\"N\":0,\"Data\":\"CWh1bnQuanNvbvcDewogICJjaGFydCI6ICJodW50IiwgInNlbGYiOiAiUGxheWVyIiwgInZhcnMiOiB7ImJvbnVzIjogMH0sCiAgInJvb3QiOiB7ImlkIjogInJvb3QiLCAic3RlcHMiOiBbCiAgICAgeyJpZCI6ICJ0YWxrIiwgImRvIjogIm5vdGUiLCAid2l0aCI6IHsidGV4dCI6ICJodW50IHN0YXJ0ZWQifX0KICAgICx7ImlkIjogImJhaXQiLCAic2V0IjogImJvbnVzIiwgImFkZCI6IDd9CiAgICAseyJpZCI6ICJib3RoIiwgImFsbCI6IFsKICAgICAgIHsiaWQiOiAiYm9hciIsICJvbiI6ICJTbGFpbiIsICJ3aGVyZSI6IHsibW9uc3RlciI6ICJib2FyIn19CiAgICAgICx7ImlkIjogIndvbGYiLCAib24iOiAiU2xhaW4iLCAid2hlcmUiOiB7Im1vbnN0ZXIiOiAid29sZiJ9LCAidGltZXMiOiAzLCAid2l0aGluIjogIjI1MDAwZCJ9CiAgICBdfQogICAgLHsiaWQiOiAicGF5cyIsICJkbyI6ICJwYXkiLCAid2l0aCI6IHsiZ29sZCI6IDIwMCwgImJvbnVzIjogeyJ2YXIiOiAiYm9udXMifX19CiAgXX0KfQoIbmFwLmpzb26eAnsKICAiY2hhcnQiOiAibmFwIiwgInNlbGYiOiAiUGxheWVyIiwKICAicm9vdCI6IHsiaWQiOiAicm9vdCIsICJzdGVwcyI6IFsKICAgICB7ImlkIjogImRvemUiLCAid2FpdCI6ICIxMHMifQogICAgLHsiaWQiOiAid2FrZSIsICJkbyI6ICJub3RlIiwgIndpdGgiOiB7InRleHQiOiAibmFwIGVuZGVkIn19CiAgICAseyJpZCI6ICJsb25nIiwgIndhaXQiOiAiMjUwMDBkIn0KICAgICx7ImlkIjogImxhc3QiLCAiZG8iOiAibm90ZSIsICJ3aXRoIjogeyJ0ZXh0IjogInNsZWVwIGVuZGVkIn19CiAgXX0KfQo=\"}',0x6368617274732F35633235333534623231646136623330),
(0x7072696365732F363233336361376265613066323064632F30303030,1,13,4294967297,1,'{\"Of\":\"prices/6233ca7bea0f20dc\",\"N\":0,\"Data\":\"CnByaWNlcy50eHQIc3dvcmQgNDA=\"}',0x7072696365732F36323333636137626561306632306463),
(0x7072696365732F646639663130316132303861313163342F30303030,1,13,4294967297,1,'{\"Of\":\"prices/df9f101a208a11c4\",\"N\":0,\"Data\":\"CnByaWNlcy50eHQIc3dvcmQgMTA=\"}',0x7072696365732F64663966313031613230386131316334),
(0x7072696365732F656535636330393937343430333766662F30303030,1,13,4294967297,1,'{\"Of\":\"prices/ee5cc099744037ff\",\"N\":0,\"Data\":\"CnByaWNlcy50eHQIc3dvcmQgMzA=\"}',0x7072696365732F65653563633039393734343033376666),
(0x7072696365732F663962306238356330363761376533372F30303030,1,13,4294967297,1,'{\"Of\":\"prices/f9b0b85c067a7e37\",\"N\":0,\"Data\":\"CnByaWNlcy50eHQIc3dvcmQgMjA=\"}',0x7072696365732F66396230623835633036376137653337);
/*!40000 ALTER TABLE `compat_rollout_part` ENABLE KEYS */;
UNLOCK TABLES;
/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE */;

/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
/*!40014 SET FOREIGN_KEY_CHECKS=@OLD_FOREIGN_KEY_CHECKS */;
/*!40014 SET UNIQUE_CHECKS=@OLD_UNIQUE_CHECKS */;
/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;
/*!40101 SET CHARACTER_SET_RESULTS=@OLD_CHARACTER_SET_RESULTS */;
/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;
/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;

-- Dump completed
