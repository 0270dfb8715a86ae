# `make help` lists the usual targets, and the comments below explain the others.

SOURCES := Package.swift Sources Tests Examples Tools
# Release builds have a folder of their own, so that one can go on beside a debug build.
OPTIMISED := .build/optimised
# All release builds have the same flags, so that they can share a folder. docs/decisions/building.md
# explains them: they make the build reproducible and let the linker drop unused code.
BUILD_TMP := $(CURDIR)/.build/tmp
BUILD = mkdir -p $(BUILD_TMP) && HOKMD_RELEASE=1 TMPDIR=$(BUILD_TMP) swift build
RELEASE_FLAGS := -c release --static-swift-stdlib --disable-local-rpath \
	-Xswiftc -file-prefix-map -Xswiftc $(CURDIR)=. \
	-Xcc -ffile-prefix-map=$(CURDIR)=. -Xcxx -ffile-prefix-map=$(CURDIR)=. \
	-Xswiftc -Xfrontend -Xswiftc -no-clang-module-breadcrumbs \
	-Xswiftc -Xfrontend -Xswiftc -disable-incremental-llvm-codegen -Xswiftc -use-ld=lld \
	-Xswiftc -Xfrontend -Xswiftc -function-sections \
	-Xlinker --no-export-dynamic -Xlinker --icf=safe -Xlinker --build-id=sha1 \
	-Xlinker -z -Xlinker now -Xlinker -z -Xlinker relro --scratch-path $(OPTIMISED)
PROGRAM := $(OPTIMISED)/release/hokmd
SIMULATOR := $(OPTIMISED)/release/hokmd-simulate
RELEASE := $(RELEASE_FLAGS) --product hokmd
SIMULATE := $(RELEASE_FLAGS) --product hokmd-simulate
# More flags for `make run` and the benchmarks, as in: make run FLAGS='--players [::]:8080'
FLAGS ?=
# Where `make run` stores its games.
STATE := .build/state

# How long each parser is fuzzed, and how long fresh seeds are simulated.
SECONDS ?= 60
SIMULATE_SECONDS ?= 90
# Random tests draw the same numbers in every run, unless you name another seed.
export SEED ?= 1

.PHONY: help run site debug simulate simulate-clusters simulate-campaign fuzz bench mutations release deb image check-package \
	lint check-api format clean dependencies package-dependencies check-dependencies image-dependencies \
	engines-dependencies bench-dependencies ci-dependencies bench-peers bench-moves bench-durability bench-tokens bench-site budgets \
	site-dependencies model-dependencies webkit-dependencies firefox-dependencies release-dependencies \
	check-model check-year check-cloud

define HELP
Play
  make run            build hokmd and start it on http://127.0.0.1:8080; more options: FLAGS='--echo'
  make site           start an example site with a league on http://127.0.0.1:8000

Test
  make test           the unit tests, and a few on real processes; only some: FILTER=Lobby
  make check          the linters, and the slower tests of the debug build; CI runs both
  make check-release  all else: the optimised build, the package, simulators, browsers, engines
  make simulate       whole clusters on virtual time, with fixed and fresh seeds
  make lint           check the layout, the scripts and their types
  make format         correct the layout of the Swift files

Ship
  make release        the optimised program, artifacts/hokmd
  make deb            the Debian package, in artifacts
  make image          the container image, in artifacts
  make clean          remove all that was built, and the games of make run

CONTRIBUTING.md lists the parts of each tier of tests, and docs/benchmarks.md the benchmarks.
endef

help:
	@$(info $(HELP)):

run: debug
	@exec Tools/run .build/debug/hokmd $(STATE) $(FLAGS)

# Examples/Site with a node of its own. Another port: make site FLAGS='--port 8001'
site: site-dependencies debug
	@exec Examples/Site/run --hokmd .build/debug/hokmd --state $(STATE)/site $(FLAGS)

debug: dependencies
	@swift build --product hokmd

include Tests/steps.mk

.PHONY: simulator
simulator: dependencies
	$(BUILD) $(SIMULATE)

# Every mode of the simulator: the fixed seeds, and then fresh ones. A failure stops no other mode.
simulate: simulator
	@STEP_SECONDS_MAX=$$((4800 + 10 * $(SIMULATE_SECONDS))) $(MAKE) $(AT_ONCE) simulation/clusters simulation/gossip

# Only the modes with rooms, gateways and players.
simulate-clusters: simulator
	Tests/System/Simulation/clusters $(SIMULATOR) $(SIMULATE_SECONDS)

# 20,000 fresh seeds of those modes. Fewer: make simulate-campaign FLAGS='--seeds 2000'
simulate-campaign: simulator
	Tools/simulate/campaign $(SIMULATOR) $(FLAGS)

# Puts bugs into a copy of the source, one at a time, and checks that the simulator finds each.
mutations: dependencies
	Tools/simulate/mutate

# Checks the models of the store. One counterexample: make check-model FLAGS='--without FenceReads'
check-model: model-dependencies
	chrt --idle 0 Tools/model/check $(FLAGS)

# libFuzzer over every parser of bytes from outside: make fuzz SECONDS=60
# The instrumented build has a folder of its own, since it would replace the objects of any other.
FUZZ_CONFIGURATION ?= release
# `address` adds AddressSanitizer, `none` does not.
FUZZ_SANITIZER ?= address
fuzz: dependencies
	HOKMD_FUZZ=$(FUZZ_SANITIZER) swift build --product hokmd-fuzz -c $(FUZZ_CONFIGURATION) --scratch-path .build/fuzzers \
		$(if $(filter address,$(FUZZ_SANITIZER)),--sanitize address) \
		--disable-index-store -Xswiftc -gline-tables-only \
		-Xswiftc -whole-module-optimization -Xswiftc -num-threads -Xswiftc 2
	SECONDS_EACH=$(SECONDS) Tools/fuzz/run .build/fuzzers/$(FUZZ_CONFIGURATION)/hokmd-fuzz

release: dependencies
	$(BUILD) $(RELEASE)
	@mkdir -p artifacts
	strip -o artifacts/hokmd $(PROGRAM)
	@ls -l artifacts/hokmd

bench: dependencies
	$(BUILD) $(RELEASE_FLAGS) --product hokmd-bench
	install -D -t artifacts $(OPTIMISED)/release/hokmd-bench

# The balancer beside HAProxy and nginx. One row: make bench-peers FLAGS='--loads busy --schemes ws'
bench-peers: bench-dependencies release
	Tools/bench/peers/run $(PROGRAM) $(FLAGS)

# The CPU time of a move with 10,000 players.
bench-moves: bench-dependencies release
	Tools/bench/cluster/moves $(PROGRAM) $(FLAGS)

# The workload of a real site. Beside a release: make bench-crowd FLAGS='--baseline /usr/bin/hokmd'
.PHONY: bench-crowd bench-capacity bench-soak
bench-crowd: bench-dependencies release
	Tools/bench/crowd/run $(PROGRAM) $(FLAGS)
	Tools/bench/cluster/budgets $(PROGRAM)

# `capacity: auto` and the scaler, with servers in control groups. It needs root.
bench-capacity: bench-dependencies release
	Tools/bench/crowd/capacity $(PROGRAM) $(FLAGS)

# Half an hour with 20 servers, scaling, kills and a rollout.
bench-soak: bench-dependencies release
	Tools/bench/crowd/soak $(PROGRAM) $(FLAGS)

# What stored rooms cost: CPU time, latency, and the time to restore them.
bench-durability: bench-dependencies release
	Tools/bench/cluster/durability $(PROGRAM) $(FLAGS)

# Orders a second, the time until a site has a result, and the memory of undelivered results.
bench-site: bench release
	artifacts/hokmd-bench site --binary $(PROGRAM) $(FLAGS)

# A restore, a backup and a resync of 300,000 results, and the moves meanwhile.
.PHONY: bench-backup
bench-backup: check-dependencies release
	Tools/bench/cluster/backup $(PROGRAM) $(FLAGS)

# Orders, lists, backups, the audit log, backtests and reports, on two sizes. Some: FLAGS='store audit'
.PHONY: bench-features
bench-features: check-dependencies release
	Tools/bench/cluster/features $(PROGRAM) $(FLAGS)

# The import of 300,000 results from the files of release 0.3.0.
.PHONY: bench-import
bench-import: check-dependencies release released-packages
	Tools/bench/cluster/import $(PROGRAM) $$(grep _0.3.0_ .build/released/list) $(FLAGS)

# The store in PostgreSQL beside the built-in one, and with three million results.
.PHONY: bench-postgres
bench-postgres: check-dependencies release
	Tools/bench/cluster/postgres $(PROGRAM) $(FLAGS)

# The CPU time of a new wss connection, without a token and with one of each algorithm.
bench-tokens: bench-dependencies release
	Tools/bench/cluster/tokens $(PROGRAM) $(FLAGS)

# The strong bot against that of 0.2.0 and a double-dummy solver. One part: make bench-bots FLAGS='release 500 7'
.PHONY: bench-bots bench-hints train-bots
bench-bots:
	@packaging/install-build-dependencies bots
	Tools/bench/strong/run judge $(FLAGS)

# The page's hints against the bot normal.
bench-hints:
	Tools/bench/strong/hints $(FLAGS)

# Trains the strong bot's model anew, and rewrites PlayWeights.swift.
train-bots: dependencies
	Tools/bench/strong/run train

# Fails if a message costs more instructions or allocations than before. FLAGS=--update accepts them.
budgets: bench-dependencies release
	Tools/bench/cluster/budgets $(PROGRAM) $(FLAGS)

# artifacts/hokmd_VERSION_amd64.deb, and its debug symbols beside it.
deb: dependencies
	$(BUILD) $(RELEASE)
	packaging/make-deb $(PROGRAM)

# The container image hokmd:VERSION as a file for `docker load`, and its SBOM beside it.
ARTIFACT = artifacts/hokmd_$(shell packaging/version)_$(shell dpkg --print-architecture)
IMAGE = $(ARTIFACT).image.tar
image: image-dependencies deb
	packaging/make-image $(ARTIFACT).deb

# Tests with real container engines; CONTRIBUTING.md lists them. `make -o image …` uses the last image.
ENGINE_CHECKS := check-image check-image-reproducible check-compose check-kubernetes check-kubernetes-cluster \
	check-docker check-ecs check-nomad
.PHONY: check-engines $(ENGINE_CHECKS)
check-engines: $(ENGINE_CHECKS)
$(ENGINE_CHECKS): export BINARY = $(abspath $(PROGRAM))
$(ENGINE_CHECKS): engines-dependencies image

check-image check-compose check-docker:
	Tests/System/Engines/$(@:check-%=%)/run $(IMAGE)

check-nomad:
	Tests/System/Engines/nomad/run $(IMAGE)
	Tests/System/Engines/nomad/run $(IMAGE) --database

check-image-reproducible:
	OUTPUT=.build/again/artifacts packaging/make-image $(ARTIFACT).deb
	cmp $(IMAGE) .build/again/$(IMAGE)
	cmp $(ARTIFACT).cdx.json .build/again/$(ARTIFACT).cdx.json

check-kubernetes:
	Tests/System/Engines/kubernetes/check
	Tests/System/Engines/kubernetes/play $(IMAGE)

check-kubernetes-cluster:
	Tests/System/Engines/kubernetes/check --checkov
	Tests/System/Engines/kubernetes/cluster $(IMAGE)
	IP_FAMILY=6 Tests/System/Engines/kubernetes/cluster $(IMAGE) canary

check-ecs:
	Tests/System/Engines/ecs/lint $(BINARY)
	Tests/System/Engines/ecs/run $(IMAGE)

# Three regions with delayed links. One case: make check-regions FLAGS='--round-trip 100 --copies other'
.PHONY: check-regions
check-regions: check-dependencies release
	Tests/System/Regions/run artifacts/hokmd $(FLAGS)

# Installs the package in a bare Debian 12 and 13 and does there what its users do.
check-package: package-dependencies deb
	packaging/check-reproducible --packing $(PROGRAM)
	SUITES='$(SUITES)' packaging/check-package artifacts

# The scripts for clouds and for the DNS, and a cluster that rents machines from a mock.
check-cloud: package-dependencies released-packages deb
	EARLIER=$$(realpath $$(tail -n 1 .build/released/list)) Tests/System/Cloud/run $(ARTIFACT).deb

# `check-package` on Debian 12, with the long form of a cluster's first year.
check-year: package-dependencies released-packages deb
	EARLIER=$$(tail -n 1 .build/released/list) Tests/System/Package/installation bookworm $(ARTIFACT).deb

lint: check-dependencies
	swift format lint --strict --parallel --recursive $(SOURCES)
	Tools/lint/scripts

# Fails if the libraries' API has a breaking change since the release. For a new release, change the name and
# run: make check-api FLAGS='--record Game PlayerProtocol'
API_BASELINE := Tests/Fixtures/API/0.6.0
CHECK_API = Tools/lint/api $(API_BASELINE) .build/debug/Modules
check-api: dependencies
	@swift build --target PlayerProtocol
	$(CHECK_API) $(FLAGS)

format: dependencies
	swift format format --in-place --parallel --recursive $(SOURCES)

clean:
	rm -rf .build artifacts

dependencies:
	@packaging/install-build-dependencies

package-dependencies check-dependencies image-dependencies engines-dependencies bench-dependencies ci-dependencies \
		site-dependencies model-dependencies webkit-dependencies firefox-dependencies release-dependencies:
	@packaging/install-build-dependencies $(@:-dependencies=)
