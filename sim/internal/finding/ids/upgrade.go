package ids

// UpgradeScenario is the name of the scenario of an upgrade. Reports and baselines identify its findings by that name.
const UpgradeScenario = "upgrade"
