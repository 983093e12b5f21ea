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
-- Table structure for table `compat_player`
--

DROP TABLE IF EXISTS `compat_player`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_player` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_outbox_due` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_player_ix_outbox_due` (`ix_outbox_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_player`
--

LOCK TABLES `compat_player` WRITE;
/*!40000 ALTER TABLE `compat_player` DISABLE KEYS */;
INSERT INTO `compat_player` VALUES
(0x706C617965722F4061626F7274656431,1,21,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"aborted\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":7324783697351306137,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":null,\"Stake\":100}},\"Gold\":-100,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4061626F7274656432,1,71,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":1644612478329427068,\"Leaving\":true}]}},\"Gold\":-200,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4061626F7274656433,1,75,4294967296,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":3110865055420534438}]}},\"Gold\":-300,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4061626F7274656434,1,55,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"aborted\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":6951297476086715562,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":null,\"Stake\":400}},\"Gold\":-400,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4068616E646C6564,1,32,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Receipts\":null,\"Bag\":\"CgdoYW5kbGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\",\"Outbox\":{\"Due\":0,\"Sent\":1,\"SentAt\":1798915781353197,\"Last\":{\"Era\":1798915781563905,\"Seq\":3},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40696E206F7574626F78,1,80,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Receipts\":null,\"Bag\":\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\",\"Outbox\":{\"Due\":1798915791649757,\"Sent\":1,\"SentAt\":1798915788649757,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":1,\"To\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Method\":\"loot\",\"Args\":\"eyJiZXN0Ijp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9LCJjb3VudHMiOnsiIjotMSwiYXJyb3dzIjoyMH0sImljb24iOiJBUDg9IiwiaXRlbXMiOnsiLTEiOnt9LCI5MDA3MTk5MjU0NzQwOTkzIjp7IlNvcnQiOnsiR2VtIjp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9fSwiaWQiOi05MjIzMzcyMDM2ODU0Nzc1ODA4fX0sIm5hbWUiOiJpbiBvdXRib3giLCJvZGRzIjp7InRydWUiOjAuMX0sInRhZ3MiOlsiYiIsIiIsImEiXSwid29ybiI6W3siU29ydCI6eyJBdHRhY2siOjB9LCJpZCI6Mn0seyJpZCI6MSwibWF4X3VzZXMiOjB9XX0=\",\"At\":1798915788649757,\"Trace\":\"\",\"Proto\":{\"Forms\":\"{\\\"crc\\\":2046957902,\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\\\"}}}\"}}],\"Deleted\":false}}',1798915791649757),
(0x706C617965722F40696E2073747265616D,1,60,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Receipts\":null,\"Bag\":\"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\",\"Outbox\":{\"Due\":0,\"Sent\":1,\"SentAt\":1798915787211978,\"Last\":{\"Era\":1798915781563905,\"Seq\":7},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E31,1,15,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"open\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":4726927737696963830,\"Entered\":true,\"Mode\":\"open\",\"Past\":null,\"Stake\":100}},\"Gold\":-100,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E32,1,19,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"open\",\"Seat\":1,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":4339478378230266354,\"Entered\":true,\"Mode\":\"open\",\"Past\":null,\"Stake\":200}},\"Gold\":-200,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E33,1,20,4294967299,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"open\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":0}]}},\"Gold\":-30,\"Receipts\":[{\"Paid\":300,\"Aborted\":false,\"Prize\":\"CgRvcGVuEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}],\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E34,1,31,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"open\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":6555215025051207171,\"Entered\":true,\"Mode\":\"open\",\"Past\":null,\"Stake\":400}},\"Gold\":-400,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656431,1,26,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"resumed\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":7169929523785952027,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":null,\"Stake\":100}},\"Gold\":-100,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656432,1,76,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":4315315805025970738,\"Leaving\":true}]}},\"Gold\":-200,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656433,1,79,4294967296,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":5863600199011274875}]}},\"Gold\":-300,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656434,1,59,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"resumed\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":7645943836014815644,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":null,\"Stake\":400}},\"Gold\":-400,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x74726F7570653A436865636B53617665,0,0,12884901889,1,NULL,NULL);
/*!40000 ALTER TABLE `compat_player` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_bag`
--

DROP TABLE IF EXISTS `compat_bag`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_bag` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_bag`
--

LOCK TABLES `compat_bag` WRITE;
/*!40000 ALTER TABLE `compat_bag` DISABLE KEYS */;
INSERT INTO `compat_bag` VALUES
(0x706C617965722F4068616E646C6564,1,32,8589934593,1,'\"CgdoYW5kbGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"'),
(0x706C617965722F40696E206F7574626F78,1,80,8589934593,1,'\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\"'),
(0x706C617965722F40696E2073747265616D,1,60,8589934593,1,'\"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\"');
/*!40000 ALTER TABLE `compat_bag` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_table`
--

DROP TABLE IF EXISTS `compat_table`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_table` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_table`
--

LOCK TABLES `compat_table` WRITE;
/*!40000 ALTER TABLE `compat_table` DISABLE KEYS */;
INSERT INTO `compat_table` VALUES
(0x7461626C652F4061626F72746564,1,53,12884901888,1,'{\"Room\":{},\"Prize\":\"CgdhYm9ydGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}'),
(0x7461626C652F406F70656E,1,17,12884901889,1,'{\"Room\":{},\"Prize\":\"CgRvcGVuEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}'),
(0x7461626C652F40726573756D6564,1,57,12884901888,1,'{\"Room\":{},\"Prize\":\"CgdyZXN1bWVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}');
/*!40000 ALTER TABLE `compat_table` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_room`
--

DROP TABLE IF EXISTS `compat_troupe_room`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_room` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_due` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_room_ix_due` (`ix_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_room`
--

LOCK TABLES `compat_troupe_room` WRITE;
/*!40000 ALTER TABLE `compat_troupe_room` DISABLE KEYS */;
INSERT INTO `compat_troupe_room` VALUES
(0x7461626C652F4061626F72746564,1,73,4294967298,1,'{\"Due\":\"2027-01-02T18:51:48.616255526+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted1\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:41.229099692+00:00\",\"Number\":0,\"Pass\":7324783697351306137,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":90,\"Bet\":10,\"Paid\":100},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted2\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:48.61917475+00:00\",\"Number\":0,\"Pass\":1644612478329427068,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":180,\"Bet\":20,\"Paid\":200,\"Left\":true},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted4\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:47.160014762+00:00\",\"Number\":0,\"Pass\":6951297476086715562,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":360,\"Bet\":40,\"Paid\":400}],\"Opened\":\"2027-01-02T18:49:41.229095394+00:00\",\"LastNumber\":0,\"Mode\":\"aborted\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPlayers\":5,\"Access\":3,\"Label\":\"牌桌 aborted\",\"Owed\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted3\"},\"Name\":\"\",\"Status\":2,\"Since\":\"2027-01-02T18:49:47.121534366+00:00\",\"Number\":0,\"Pass\":3110865055420534438,\"Outcome\":{\"Seat\":2,\"Mode\":\"aborted\",\"Gone\":true,\"Aborted\":false,\"Value\":\"{\\\"@proto\\\":{\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CgdhYm9ydGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\\\"}}},\\\"best\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1},\\\"counts\\\":{\\\"\\\":-1,\\\"arrows\\\":20},\\\"icon\\\":\\\"AP8=\\\",\\\"items\\\":{\\\"-1\\\":{},\\\"9007199254740993\\\":{\\\"Sort\\\":{\\\"Gem\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1}},\\\"id\\\":-9223372036854775808}},\\\"name\\\":\\\"aborted\\\",\\\"odds\\\":{\\\"true\\\":0.1},\\\"tags\\\":[\\\"b\\\",\\\"\\\",\\\"a\\\"],\\\"worn\\\":[{\\\"Sort\\\":{\\\"Attack\\\":0},\\\"id\\\":2},{\\\"id\\\":1,\\\"max_uses\\\":0}]}\",\"Payout\":270,\"Paid\":300,\"Vacated\":true},\"Done\":false,\"Failures\":2,\"Retry\":\"2027-01-02T18:49:50.627066768+00:00\",\"Paid\":300}],\"Pot\":100,\"Paused\":\"2027-01-02T18:49:48.616260705+00:00\",\"PauseCause\":\"it cannot load: troupe: bad configuration: room.Rules.Grace is 1s, want at least 10s\"}',1798915908616255),
(0x7461626C652F406F70656E,1,17,4294967303,1,'{\"Due\":\"2076-12-20T18:49:41.163369599+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"open1\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:41.163369599+00:00\",\"Number\":0,\"Pass\":4726927737696963830,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":90,\"Bet\":10,\"Paid\":100},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"open2\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:41.181067034+00:00\",\"Number\":0,\"Pass\":4339478378230266354,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":180,\"Bet\":20,\"Paid\":200},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"open4\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:41.339323636+00:00\",\"Number\":0,\"Pass\":6555215025051207171,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":360,\"Bet\":40,\"Paid\":400}],\"Opened\":\"2027-01-02T18:49:41.16336453+00:00\",\"LastNumber\":0,\"Mode\":\"open\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPlayers\":5,\"Access\":3,\"Label\":\"牌桌 open\",\"Pot\":100}',3375715781163369),
(0x7461626C652F40726573756D6564,1,77,4294967298,1,'{\"Due\":\"2027-01-02T18:51:48.632852387+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed1\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:41.287250001+00:00\",\"Number\":0,\"Pass\":7169929523785952027,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":90,\"Bet\":10,\"Paid\":100},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed2\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:48.632986589+00:00\",\"Number\":0,\"Pass\":4315315805025970738,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":180,\"Bet\":20,\"Paid\":200,\"Left\":true},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed4\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:49:47.205827697+00:00\",\"Number\":0,\"Pass\":7645943836014815644,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":360,\"Bet\":40,\"Paid\":400}],\"Opened\":\"2027-01-02T18:49:41.287246144+00:00\",\"LastNumber\":0,\"Mode\":\"resumed\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPlayers\":5,\"Access\":3,\"Label\":\"牌桌 resumed\",\"Owed\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed3\"},\"Name\":\"\",\"Status\":2,\"Since\":\"2027-01-02T18:49:47.179222789+00:00\",\"Number\":0,\"Pass\":5863600199011274875,\"Outcome\":{\"Seat\":2,\"Mode\":\"resumed\",\"Gone\":true,\"Aborted\":false,\"Value\":\"{\\\"@proto\\\":{\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CgdyZXN1bWVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\\\"}}},\\\"best\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1},\\\"counts\\\":{\\\"\\\":-1,\\\"arrows\\\":20},\\\"icon\\\":\\\"AP8=\\\",\\\"items\\\":{\\\"-1\\\":{},\\\"9007199254740993\\\":{\\\"Sort\\\":{\\\"Gem\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1}},\\\"id\\\":-9223372036854775808}},\\\"name\\\":\\\"resumed\\\",\\\"odds\\\":{\\\"true\\\":0.1},\\\"tags\\\":[\\\"b\\\",\\\"\\\",\\\"a\\\"],\\\"worn\\\":[{\\\"Sort\\\":{\\\"Attack\\\":0},\\\"id\\\":2},{\\\"id\\\":1,\\\"max_uses\\\":0}]}\",\"Payout\":270,\"Paid\":300,\"Vacated\":true},\"Done\":false,\"Failures\":2,\"Retry\":\"2027-01-02T18:49:50.640212999+00:00\",\"Paid\":300}],\"Pot\":100,\"Paused\":\"2027-01-02T18:49:48.632856364+00:00\",\"PauseCause\":\"it cannot load: troupe: bad configuration: room.Rules.Grace is 1s, want at least 10s\"}',1798915908632852);
/*!40000 ALTER TABLE `compat_troupe_room` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_room_outages`
--

DROP TABLE IF EXISTS `compat_troupe_room_outages`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_room_outages` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_room_outages`
--

LOCK TABLES `compat_troupe_room_outages` WRITE;
/*!40000 ALTER TABLE `compat_troupe_room_outages` DISABLE KEYS */;
INSERT INTO `compat_troupe_room_outages` VALUES
(0x74726F7570652E726F6F6D2E7761746368646F672F30,1,70,4294967297,1,'{\"Checked\":\"2027-01-02T18:49:48.665201747+00:00\",\"Outages\":[{\"Start\":\"2027-01-02T18:49:46.188441063+00:00\",\"End\":\"2027-01-02T18:49:47.117438325+00:00\",\"Length\":928997262},{\"Start\":\"2027-01-02T18:49:47.822334279+00:00\",\"End\":\"2027-01-02T18:49:48.61020476+00:00\",\"Length\":787870481}]}');
/*!40000 ALTER TABLE `compat_troupe_room_outages` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_room_listing`
--

DROP TABLE IF EXISTS `compat_troupe_room_listing`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_room_listing` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_directory` varbinary(255) DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_room_listing_ix_directory` (`ix_directory`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_room_listing`
--

LOCK TABLES `compat_troupe_room_listing` WRITE;
/*!40000 ALTER TABLE `compat_troupe_room_listing` DISABLE KEYS */;
INSERT INTO `compat_troupe_room_listing` VALUES
(0x7461626C652F4061626F72746564,1,73,8589934593,1,'{\"Directory\":\"\",\"Label\":\"\",\"Players\":0,\"Free\":0,\"MaxPlayers\":0,\"Due\":\"0001-01-01T00:00:00Z\"}',''),
(0x7461626C652F406F70656E,1,17,8589934598,1,'{\"Directory\":\"table:open\",\"Label\":\"牌桌 open\",\"Players\":3,\"Free\":2,\"MaxPlayers\":5,\"Due\":\"2076-12-20T18:49:41.163369599+00:00\",\"Avoided\":true}',0x7461626C653A6F70656E),
(0x7461626C652F40726573756D6564,1,77,8589934593,1,'{\"Directory\":\"\",\"Label\":\"\",\"Players\":0,\"Free\":0,\"MaxPlayers\":0,\"Due\":\"0001-01-01T00:00:00Z\"}','');
/*!40000 ALTER TABLE `compat_troupe_room_listing` ENABLE KEYS */;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_mq`
--

LOCK TABLES `compat_mq` WRITE;
/*!40000 ALTER TABLE `compat_mq` DISABLE KEYS */;
INSERT INTO `compat_mq` VALUES
(0x6D712F30,1,61,4294967297,1,'{\"Era\":1798915781563905,\"Floor\":7,\"Read\":7,\"ReadAt\":1798915787456789043,\"Late\":null,\"Layout\":{\"Cluster\":1,\"Servers\":[\"n1\"],\"From\":\"\"}}'),
(0x6D712F302F706175736564,1,61,4294967297,1,'{\"Era\":1798915781563905,\"Floor\":0,\"Read\":7,\"ReadAt\":1798915781504978000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_cluster`
--

DROP TABLE IF EXISTS `compat_troupe_cluster`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_cluster` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_cluster`
--

LOCK TABLES `compat_troupe_cluster` WRITE;
/*!40000 ALTER TABLE `compat_troupe_cluster` DISABLE KEYS */;
INSERT INTO `compat_troupe_cluster` VALUES
(0x74726F7570653A636C7573746572,0,0,21474836481,1,'{\"name\":\"mygame\",\"id\":\"dab7922bd52cd748\",\"generation\":1,\"node\":\"n1\",\"heartbeat\":\"05b0cb003cd1825e\",\"index\":72,\"at\":1798915788603}'),
(0x74726F7570653A70726F62653A30,0,0,17179869185,1,'{\"padding\":\"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................\"}');
/*!40000 ALTER TABLE `compat_troupe_cluster` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_clock`
--

DROP TABLE IF EXISTS `compat_troupe_clock`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_clock` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_clock`
--

LOCK TABLES `compat_troupe_clock` WRITE;
/*!40000 ALTER TABLE `compat_troupe_clock` DISABLE KEYS */;
INSERT INTO `compat_troupe_clock` VALUES
(0x7265666572656E6365,0,0,4294967297,1,'{\"time\":\"2027-01-02T18:49:41.134210461Z\",\"revision\":0}');
/*!40000 ALTER TABLE `compat_troupe_clock` ENABLE KEYS */;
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
