// SPDX-License-Identifier: MIT

// Package deploys tests games on the platform of package hosting. TestDeploys deploys the game of
// "troupe new" under load, and needs TROUPE_TEST_POSTGRES and TROUPE_TEST_MYSQL. TestMatches deploys the
// game in the folder matches during its matches. TestUpgrade upgrades the starter from the previous release.
package deploys
