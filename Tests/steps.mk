# The steps of the tests. CONTRIBUTING.md says what each target covers and how long it takes.
#
# Most steps wait for sockets and timers, so several run at a time. Tests/step keeps them apart.

# Four steps that wait and one that computes keep two cores busy.
JOBS ?= 5
AT_ONCE = --no-print-directory --jobs=$(JOBS) --keep-going --output-sync=target
STEP = @Tests/step $@ $(if $(filter $@,$(ALONE)),--alone) $(if $(filter $@,$(CALM)),--calm)

# Packages of earlier releases, for the tests of upgrades. A release without one is built from its commit.
RELEASED_PACKAGES ?= $(wildcard ../*/released/*/hokmd_*.deb)

.PHONY: test build-tests test-steps browser-tests webkit-tests firefox-tests conformance example check-docs upgrades long-tests \
	brief-engines optimised ci FORCE
FORCE:

# MARK: make test

# `swift test` would load the package again for each step.
SWIFT_TESTS := env SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=2 \
	.build/debug/hokmdPackageTests.xctest --testing-library swift-testing
# CPU-bound tests have a process of their own. They would hold the threads that tests with timers need.
COMPUTING := (ClusterStore|Core|Game|JSON|PlayerProtocol|Policy|Referee|Repository|Simulation|Text|YAML)Tests|RandomFailoverTests|StormTests
COMPUTING := $(COMPUTING)|(RandomCompany|RandomRooms|ViewMachine|SWIM|NameConflict|Migration|StoredRoom)Tests
# An exit test of Swift Testing never ends while its process has another zombie child. So these suites run with
# the CPU-bound tests, which start no programs.
EXITING := FailedWriteTests|BadResultsFileTests|ReplicaFaultTests
END_TO_END := ^EndToEnd\.EndToEnd/([A-Za-z]+)/
SUITES_END_TO_END = $(or $(shell $(SWIFT_TESTS) --list-tests | sed -nE 's,$(END_TO_END).*,\1,p' | sort -u),\
	$(error the test program lists no end-to-end suite))
# These steps measure pauses and rates of a whole cluster, which other steps distort on a slow machine.
# The calm ones need less than a core together, so they run beside each other.
CALM := docs/commands end-to-end/FiguresTests
ALONE := end-to-end/Failover
# The longest suites start early, so that none of them runs by itself at the end.
LONG := $(addprefix end-to-end/,GarbageTests LoadTests FullStops Partitions BrokenPaths LargeFiles SurroundingsTests)
BAD_DAYS := $(addprefix bad-days/,disks starts damage clocks deliveries machines store returns users backups joins figures)

ifdef FILTER
test: build-tests
	@$(SWIFT_TESTS) --filter "$$FILTER" || \
		{ code=$$?; [ $$code != 69 ] || echo "make test: no test matches FILTER=$$FILTER" >&2; exit $$code; }
else
test: test-dependencies
	@$(MAKE) --no-print-directory --jobs=3 -o test-dependencies build-tests lint/sources site-packages
	@$(MAKE) --no-print-directory -o build-tests test-steps
	@echo 'No test has failed.'
endif

build-tests: test-dependencies
	@swift build --build-tests

# Make would start a step with an unfinished prerequisite after all others, so the packages come first.
test-steps: build-tests site-packages
	@$(MAKE) $(AT_ONCE) -o site-packages unit/computing unit/waiting first-use/make-run browser/basics $(BAD_DAYS) \
		$(LONG) example/site harness/scripts \
		$(filter-out $(LONG) $(CALM) $(ALONE),$(SUITES_END_TO_END:%=end-to-end/%)) $(CALM) $(ALONE)

lint/sources: FORCE
	$(STEP) --idle $(MAKE) -o test-dependencies lint
harness/scripts: FORCE
	$(STEP) Tests/System/Harness/run
unit/computing: FORCE
	$(STEP) --idle $(SWIFT_TESTS) --filter '$(COMPUTING)|$(EXITING)' --skip '$(END_TO_END)'
unit/waiting: FORCE
	$(STEP) --own-network $(SWIFT_TESTS) --skip '$(COMPUTING)|$(EXITING)|$(END_TO_END)'
end-to-end/%: FORCE
	$(STEP) --own-network $(SWIFT_TESTS) --filter '^EndToEnd\.EndToEnd/$*/'
bad-days/%: FORCE
	$(STEP) --own-network Tests/System/BadDays/run $*
docs/commands: FORCE
	$(STEP) --own-network Tests/System/Docs/run
first-use/make-run: FORCE
	$(STEP) Tests/System/FirstUse/run
example/site: site-packages FORCE
	$(STEP) --own-network Tests/System/Site/run
# A step with a network of its own can't reach PyPI.
site-packages: FORCE
	@Tools/install-python-packages Examples/Site/requirements.txt .build/site-packages
browser/basics: FORCE
	$(STEP) Tests/System/Browser/run files linked unloaded words units languages back_again restarted

# MARK: Long tests

BROWSER = browser/dashboard $(addprefix browser/,$(or $(shell Tests/System/Browser/run --list-groups),\
	$(error the browser tests list no group)))
CONFORMANCE := conformance/autobahn conformance/tls conformance/proxies conformance/prometheus conformance/interfaces

# Each browser keeps most of a core busy.
browser-tests: test-dependencies debug site-packages released-packages
	@$(MAKE) $(AT_ONCE) --jobs=2 -o site-packages -o released-packages $(BROWSER)
browser/%: site-packages FORCE
	$(STEP) Tests/System/Browser/run $*
browser/dashboard: FORCE
	$(STEP) Tests/System/Dashboard/run
browser/releases: released-packages
# The part of the group `phones` that CI has time for.
browser/lag: FORCE
	$(STEP) Tests/System/Browser/run bad_link at_once last_second navigated_away old_browser

webkit-tests firefox-tests: %-tests: %-dependencies debug
	@$(MAKE) --no-print-directory browser/$*
browser/webkit: FORCE
	$(STEP) Tests/System/Browser/run --engine webkit
# Debian 12 has no driver for Firefox.
GECKODRIVER := .build/geckodriver-0.37.1
browser/firefox: $(GECKODRIVER) FORCE
	$(STEP) env PATH="$(abspath $(GECKODRIVER))/bin:$$PATH" Tests/System/Browser/run --engine firefox
$(GECKODRIVER):
	@command -v micromamba >/dev/null || { echo 'the tests in Firefox need micromamba' >&2; exit 1; }
	micromamba create --quiet --yes --prefix $(abspath $@) --channel conda-forge $(subst -,=,$(@F))

conformance: test-dependencies debug
	@$(MAKE) $(AT_ONCE) $(CONFORMANCE)
conformance/autobahn conformance/tls: FORCE
	$(STEP) Tests/System/Conformance/$(@F)
conformance/proxies: FORCE
	$(STEP) --own-network Tests/System/Proxies/run
conformance/interfaces: FORCE
	$(STEP) Tests/System/Interfaces/run
conformance/prometheus: FORCE
	$(STEP) packaging/monitoring/check

# Builds Examples/Bot as a package that depends on hokmd's libraries by URL and version, and runs it.
example: dependencies
	$(STEP) --idle Examples/check

# Plays MATCHES ordered matches, by default 5,000, on the store through random faults. It is too long for CI.
# With FROM, the package of the release before, the nodes are upgraded meanwhile.
store-soak: test-dependencies $(if $(BINARY),,debug) FORCE
	Tests/System/BadDays/soak $(or $(MATCHES),5000) $(FROM)

# The store in PostgreSQL, on servers that the tests start.
POSTGRES := postgres/matches bad-days/postgres_faults bad-days/postgres_use
postgres-tests: build-tests FORCE
	@$(MAKE) $(AT_ONCE) $(POSTGRES)
postgres/matches: FORCE
	$(STEP) --own-network env MATCHES=2000 $(SWIFT_TESTS) --filter '^EndToEnd\.EndToEnd/SiteResults/.*PostgreSQL'

# Runs the commands of the documents.
check-docs: test-dependencies debug
	Tests/System/Docs/run

# What docs/upgrading.md promises for each earlier release; then rollouts and restarts.
UPGRADES := $(addprefix upgrade/,releases mixed admin rollouts incompatible handover rolling placement)
UPGRADED = $(or $(BINARY),.build/debug/hokmd)
RELEASES = $$(cat .build/released/list)
upgrades: test-dependencies released-packages $(if $(BINARY),,debug)
	@$(MAKE) $(AT_ONCE) -o released-packages $(UPGRADES)
released-packages: FORCE
	@mkdir -p .build/released && Tests/System/Upgrade/packages $(RELEASED_PACKAGES) >.build/released/list
upgrade/releases: released-packages FORCE
	$(STEP) --own-network Tests/System/Upgrade/run $(UPGRADED) $(RELEASES)
upgrade/admin upgrade/incompatible upgrade/mixed upgrade/placement: released-packages FORCE
	$(STEP) --own-network Tests/System/Upgrade/$(@F) $(UPGRADED) $(RELEASES)
upgrade/rolling: released-packages FORCE
	$(STEP) --own-network Tests/System/Upgrade/rolling --players 16 $(UPGRADED) $(RELEASES)
upgrade/rollouts: FORCE
	$(STEP) --own-network Tests/System/Upgrade/rollouts $(UPGRADED)
upgrade/handover: released-packages FORCE
	$(STEP) --own-network Tests/System/Handover/run $(UPGRADED) $(RELEASES)

# What CI has no time for on a slow machine: all rounds of the random unit tests, the fuzzers, the models, all
# scenarios in a browser, and the image in real engines.
long-tests: build-tests model-dependencies
	@ROUNDS=all $(MAKE) $(AT_ONCE) --jobs=2 unit/computing unit/waiting fuzz/fixed-inputs model/store
	@$(MAKE) --no-print-directory browser-tests firefox-tests deb
	@BINARY=$(abspath $(PROGRAM)) $(MAKE) --no-print-directory engines/brief
# For so few inputs, optimising the fuzzers takes much longer than it saves.
fuzz/fixed-inputs: FORCE
	$(STEP) --idle $(MAKE) fuzz FUZZ_CONFIGURATION=debug FUZZ_SANITIZER=none RUNS=20000
model/store: FORCE
	$(STEP) --idle $(MAKE) check-model
engines/brief: FORCE
	$(STEP) $(MAKE) brief-engines

# The quicker part of `make check-engines`.
brief-engines: engines-dependencies
	packaging/make-image $(ARTIFACT).deb
	$(MAKE) --jobs=1 -o image check-image check-kubernetes
	Tests/System/Engines/compose/run $(IMAGE) --brief
	Tests/System/Engines/ecs/lint $(abspath $(PROGRAM))

# MARK: The stages of .ci/run

.PHONY: ci-debug ci-optimised

ci:
	@.ci/run

build/optimised: FORCE
	$(STEP) --idle $(MAKE) optimised
optimised: deb
	$(BUILD_RELEASE) $(SIMULATE)
lint/api: FORCE
	$(STEP) $(CHECK_API)
lint/faults: FORCE
	$(STEP) --idle Tests/System/Lint/run

ci-debug:
	@$(MAKE) $(AT_ONCE) --jobs=2 browser/webkit browser/lag lint/api lint/faults $(CONFORMANCE) example

# Fixed seeds and counts, so that the result depends neither on the commit's name nor on the machine's speed.
ci-optimised: released-packages
	@BINARY=$(abspath $(PROGRAM)) $(MAKE) $(AT_ONCE) --jobs=6 -o released-packages SIMULATE_SECONDS=0 \
		package/bookworm simulation/clusters simulation/gossip $(POSTGRES) $(UPGRADES) browser/releases \
		end-to-end/Partitions cost/budgets crowd/overload end-to-end/Failover
crowd/overload: FORCE
	$(STEP) --own-network Tests/System/Crowd/run $(PROGRAM)
simulation/gossip simulation/clusters: FORCE
	$(STEP) --idle Tests/System/Simulation/$(@F) $(SIMULATOR) $(SIMULATE_SECONDS)
cost/budgets: FORCE
	$(STEP) --own-network Tools/bench/cluster/budgets $(PROGRAM)
package/bookworm: FORCE
	$(STEP) $(MAKE) -o deb check-package SUITES=bookworm
