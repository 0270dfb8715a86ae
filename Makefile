# `make run` to play, `make test` before you send a change. CONTRIBUTING.md says more.

SOURCES := Package.swift Sources Tests Examples Tools
# All release builds have the same flags, so that they can share a folder. docs/decisions/packaging.md
# explains them: they make the build reproducible and let the linker drop unused code.
BUILD_TMP := $(CURDIR)/.build/tmp
BUILD = mkdir -p $(BUILD_TMP) && HOKMD_RELEASE=1 TMPDIR=$(BUILD_TMP) swift build
COMMON_FLAGS := -c release --static-swift-stdlib --disable-local-rpath \
	-Xswiftc -file-prefix-map -Xswiftc $(CURDIR)=. \
	-Xcc -ffile-prefix-map=$(CURDIR)=. -Xcxx -ffile-prefix-map=$(CURDIR)=. \
	-Xswiftc -Xfrontend -Xswiftc -no-clang-module-breadcrumbs \
	-Xswiftc -Xfrontend -Xswiftc -disable-incremental-llvm-codegen -Xswiftc -use-ld=lld \
	-Xswiftc -Xfrontend -Xswiftc -function-sections \
	-Xlinker --no-export-dynamic -Xlinker --icf=safe -Xlinker --build-id=sha1 \
	-Xlinker -z -Xlinker now -Xlinker -z -Xlinker relro -Xlinker -z -Xlinker pack-relative-relocs
# The name of the profile contains its checksum, so that a new profile causes a new build.
PROFILE := $(CURDIR)/.build/profile-$(firstword $(shell cksum packaging/profile.proftext))
BUILD_RELEASE = packaging/profile index $(PROFILE) && $(BUILD)
# Release builds have a folder of their own, so that one can go on beside a debug build.
OPTIMISED := .build/optimised
RELEASE_FLAGS := $(COMMON_FLAGS) --scratch-path $(OPTIMISED) \
	-Xswiftc -Xfrontend -Xswiftc -ir-profile-use=$(PROFILE)
RELEASE := $(RELEASE_FLAGS) --product hokmd
SIMULATE := $(RELEASE_FLAGS) --product hokmd-simulate
FUZZ := $(RELEASE_FLAGS) --product hokmd-fuzz
# More flags for `make run` and the benchmarks, as in: make run FLAGS='--players 0.0.0.0:8080'
FLAGS ?=

# How long each parser is fuzzed, and how long fresh seeds are simulated.
SECONDS ?= 60
SIMULATE_SECONDS ?= 90
# Random tests draw the same numbers in every run, unless you name another seed.
export SEED ?= 1

# Packages of earlier releases, for the tests of upgrades; without any, these are left out.
RELEASED_PACKAGES ?= $(wildcard ../*/released/*/hokmd_*.deb)

.PHONY: run test build-tests computing-tests waiting-tests end-to-end-tests other-tests external-tests FORCE \
	upgrades earlier-releases replacements \
	ci optimised long-tests computing build-fuzz simulate simulate-clusters profile fuzz conformance \
	bench mutations release deb check-package check-docs example lint format clean dependencies package-dependencies test-dependencies \
	image image-dependencies engines-dependencies bench-dependencies ci-dependencies bench-peers bench-moves budgets

run: dependencies
	@swift build --product hokmd
	@exec .build/debug/hokmd --mode all $(FLAGS)

# CPU-bound tests would make tests with sockets and timers miss their deadlines. So the two kinds run
# one after the other, and only two tests at a time.
COMPUTING := (Core|Game|JSON|PlayerProtocol|Policy|Referee|Simulation|Text|YAML)Tests|RandomFailoverTests|StormTests
# Nothing is built here, so two may run beside each other.
TEST := swift test --skip-build --ignore-lock --disable-xctest
FEW := SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=2

# All tests; the unit tests' closing lines come last.
test: lint
	$(MAKE) build-tests
	Tests/FirstUse/run
	$(MAKE) computing-tests
	$(MAKE) waiting-tests

build-tests: dependencies
	@swift build --build-tests

computing-tests:
	$(FEW) $(TEST) --filter '$(COMPUTING)'

waiting-tests:
	$(MAKE) --jobs=2 --output-sync=target external-tests
	$(MAKE) end-to-end-tests
	$(MAKE) other-tests

end-to-end-tests:
	$(FEW) $(TEST) --filter EndToEnd

# What docs/upgrading.md promises for each earlier release; then rollouts and restarts. They mostly wait,
# so two run at a time.
UPGRADED = $(or $(BINARY),.build/debug/hokmd)
upgrades: test-dependencies
	$(MAKE) --jobs=2 --output-sync=target earlier-releases replacements

earlier-releases:
	$(if $(RELEASED_PACKAGES),Tests/Upgrade/run $(UPGRADED) $(RELEASED_PACKAGES),\
		@echo 'upgrades: no package of an earlier release in RELEASED_PACKAGES, nothing was tested')
	Tests/Upgrade/rolling --players 16 $(UPGRADED) $(RELEASED_PACKAGES)
	Tests/Upgrade/admin $(UPGRADED) $(RELEASED_PACKAGES)
	Tests/Upgrade/placement $(UPGRADED) $(RELEASED_PACKAGES)
	Tests/Upgrade/incompatible $(UPGRADED) $(RELEASED_PACKAGES)

replacements:
	Tests/Upgrade/rollouts $(UPGRADED)
	Tests/Handover/run $(UPGRADED) $(RELEASED_PACKAGES)

other-tests:
	$(FEW) $(TEST) --skip '$(COMPUTING)|EndToEnd'

# Tests with external programs: conformance suites, a browser, promtool, proxies, and the commands in
# the documents. They mostly wait, so two run at a time.
EXTERNAL_TESTS := Tests/Browser/run Tests/Conformance/autobahn Tests/Conformance/tls Tests/Docs/run \
	Tests/Dashboard/run Tests/Proxies/run packaging/monitoring/check Examples/check
external-tests: $(EXTERNAL_TESTS)
$(EXTERNAL_TESTS): FORCE
	$@
FORCE:

ci:
	@.ci/run

# Copies of the programs of `make ci`, since the build of the fuzzers overwrites the originals.
BUILT := .build/programs
optimised: dependencies
	$(BUILD_RELEASE) $(SIMULATE)
	$(BUILD_RELEASE) $(RELEASE)
	install -D -t $(BUILT) $(OPTIMISED)/release/hokmd-simulate $(OPTIMISED)/release/hokmd
	packaging/make-deb $(BUILT)/hokmd

# What CI runs after `make test` and `make optimised`: the simulators, fuzzing, upgrades, budgets, the
# package in Debian 12 and the image (Debian 13). The end-to-end tests mostly wait, so the CPU-bound tests
# run beside them at the lowest priority. The package test measures times, so it runs alone.
long-tests:
	BINARY=$(CURDIR)/$(BUILT)/hokmd $(MAKE) --jobs=2 --output-sync=target end-to-end-tests computing
	BINARY=$(CURDIR)/$(BUILT)/hokmd $(MAKE) upgrades
	Tools/bench/cluster/budgets $(BUILT)/hokmd
	$(call check-package,$(BUILT)/hokmd,bookworm)
	$(MAKE) ci-engines

# Fixed seeds and counts, so that the result depends neither on the commit's name nor on the machine's speed.
computing:
	nice -n 19 $(MAKE) build-fuzz
	nice -n 19 Tests/SimulationTests/run $(BUILT)/hokmd-simulate 0
	nice -n 19 Tests/ClusterSimulationTests/run $(BUILT)/hokmd-simulate 0
	RUNS=20000 nice -n 19 Tools/fuzz/run $(OPTIMISED)/release/hokmd-fuzz

# The seeds that CI runs, and then three core-minutes of fresh ones (90 s on two cores).
simulate: dependencies
	$(BUILD_RELEASE) $(SIMULATE)
	Tests/SimulationTests/run $(OPTIMISED)/release/hokmd-simulate $(SIMULATE_SECONDS)

# The same for clusters with rooms, gateways and players, on one core.
simulate-clusters: dependencies
	$(BUILD_RELEASE) $(SIMULATE)
	Tests/ClusterSimulationTests/run $(OPTIMISED)/release/hokmd-simulate $(SIMULATE_SECONDS)

# Puts bugs into a copy of the source, one at a time, and checks that the simulator finds each.
mutations: dependencies
	Tools/simulate/mutate

# Records a new profile for release builds (docs/decisions/build-flags.md).
PROFILING := .build/profiling
COUNTING := $(COMMON_FLAGS) --scratch-path $(PROFILING) -Xswiftc -Xfrontend -Xswiftc -ir-profile-generate \
	-Xlinker --wrap=_exit -Xlinker $(CURDIR)/$(PROFILING)/profile-exit.o \
	-Xlinker -u__llvm_profile_runtime -Xlinker $$(packaging/profile runtime)
profile: bench-dependencies
	mkdir -p $(PROFILING) && $(CC) -c -fPIC packaging/profile-exit.c -o $(PROFILING)/profile-exit.o
	$(BUILD) $(COUNTING) --product hokmd-simulate
	$(BUILD) $(COUNTING) --product hokmd
	packaging/profile take $(PROFILING)/release

build-fuzz:
	export HOKMD_FUZZ=1 && $(BUILD_RELEASE) $(FUZZ)

# libFuzzer over every parser of bytes from outside: make fuzz SECONDS=60
fuzz: dependencies build-fuzz
	SECONDS_EACH=$(SECONDS) Tools/fuzz/run $(OPTIMISED)/release/hokmd-fuzz

# The Autobahn test suite against our WebSocket and sslyze against our TLS: a part of `make test`.
conformance: test-dependencies
	@swift build --product hokmd
	Tests/Conformance/autobahn
	Tests/Conformance/tls

release: dependencies
	$(BUILD_RELEASE) $(RELEASE)
	@mkdir -p artifacts
	strip -o artifacts/hokmd $(OPTIMISED)/release/hokmd
	@ls -l artifacts/hokmd

bench: dependencies
	$(BUILD_RELEASE) $(RELEASE_FLAGS) --product hokmd-bench
	install -D -t artifacts $(OPTIMISED)/release/hokmd-bench

# The balancer beside HAProxy and nginx. One row: make bench-peers FLAGS='--loads busy --schemes ws'
bench-peers: bench-dependencies release
	Tools/bench/peers/run $(PROGRAM) $(FLAGS)

# The CPU time of a move with 10,000 players.
bench-moves: bench-dependencies release
	Tools/bench/cluster/moves $(PROGRAM) $(FLAGS)

# Fails if a message costs more instructions or allocations than before. FLAGS=--update accepts them.
budgets: bench-dependencies release
	Tools/bench/cluster/budgets $(PROGRAM) $(FLAGS)

# artifacts/hokmd_VERSION_amd64.deb, and its debug symbols beside it.
deb: dependencies
	$(BUILD_RELEASE) $(RELEASE)
	packaging/make-deb $(OPTIMISED)/release/hokmd

# The container image hokmd:VERSION as a file for `docker load`, and its SBOM beside it.
ARTIFACT = artifacts/hokmd_$(shell packaging/version)_$(shell dpkg --print-architecture)
IMAGE = $(ARTIFACT).image.tar
image: image-dependencies deb
	packaging/make-image $(ARTIFACT).deb

# Tests with real container engines; docs/deploying.md lists them. `make -o image …` uses the last image.
ENGINE_CHECKS := check-image check-image-reproducible check-compose check-kubernetes check-kubernetes-cluster \
	check-ecs check-nomad
PROGRAM := $(OPTIMISED)/release/hokmd
.PHONY: check-engines ci-engines $(ENGINE_CHECKS)
check-engines: $(ENGINE_CHECKS)
$(ENGINE_CHECKS): export BINARY = $(abspath $(PROGRAM))
$(ENGINE_CHECKS): engines-dependencies image

check-image check-compose check-nomad:
	Tests/Engines/$(@:check-%=%)/run $(IMAGE)

check-image-reproducible:
	OUTPUT=.build/again/artifacts packaging/make-image $(ARTIFACT).deb
	cmp $(IMAGE) .build/again/$(IMAGE)
	cmp $(ARTIFACT).cdx.json .build/again/$(ARTIFACT).cdx.json

check-kubernetes:
	Tests/Engines/kubernetes/check
	Tests/Engines/kubernetes/play $(IMAGE)

check-kubernetes-cluster:
	Tests/Engines/kubernetes/check --checkov
	Tests/Engines/kubernetes/cluster $(IMAGE)

check-ecs:
	Tests/Engines/ecs/lint $(BINARY)
	Tests/Engines/ecs/run $(IMAGE)

# The part of these tests that CI has time for.
ci-engines: engines-dependencies
	packaging/make-image $(ARTIFACT).deb
	$(MAKE) -o image PROGRAM=$(BUILT)/hokmd check-image check-kubernetes
	Tests/Engines/compose/run $(IMAGE) --brief
	Tests/Engines/ecs/lint $(abspath $(BUILT)/hokmd)

# Builds Examples/Bot as a package that depends on hokmd's libraries by URL and version, and runs it.
example: dependencies
	Examples/check

# Installs the package in a bare Debian 12 and 13 and does there what its users do.
define check-package
	packaging/check-reproducible --packing $(1)
	SUITES='$(2)' packaging/check-package artifacts
endef
check-package: package-dependencies deb
	$(call check-package,$(PROGRAM),$(SUITES))

# Runs the commands of the documents.
check-docs: dependencies
	@swift build --product hokmd
	Tests/Docs/run

lint: test-dependencies
	swift format lint --strict --parallel --recursive $(SOURCES)
	Tools/lint/scripts

format: dependencies
	swift format format --in-place --parallel --recursive $(SOURCES)

clean:
	rm -rf .build artifacts

dependencies:
	@packaging/install-build-dependencies

package-dependencies test-dependencies image-dependencies engines-dependencies bench-dependencies ci-dependencies:
	@packaging/install-build-dependencies $(@:-dependencies=)
