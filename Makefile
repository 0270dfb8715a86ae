# `make run` to play, `make test` before you send a change. CONTRIBUTING.md says more.

SOURCES := Package.swift Sources Tests Examples Tools
# What every release build is made with, so that one folder serves them all. No path of this machine
# gets into what is built, and nothing that nobody calls is kept for the sake of being exported. What
# macros generate has the name of a file in TMPDIR, so that this is in the folder, too.
PASSING := $(CURDIR)/.build/passing
BUILD = mkdir -p $(PASSING) && TMPDIR=$(PASSING) swift build
COMMON_FLAGS := -c release --static-swift-stdlib --disable-local-rpath \
	-Xswiftc -file-prefix-map -Xswiftc $(CURDIR)=. \
	-Xcc -ffile-prefix-map=$(CURDIR)=. -Xcxx -ffile-prefix-map=$(CURDIR)=. \
	-Xswiftc -Xfrontend -Xswiftc -no-clang-module-breadcrumbs \
	-Xswiftc -Xfrontend -Xswiftc -disable-incremental-llvm-codegen -Xswiftc -use-ld=lld \
	-Xswiftc -Xfrontend -Xswiftc -function-sections \
	-Xlinker --no-export-dynamic -Xlinker --icf=safe -Xlinker --build-id=sha1 \
	-Xlinker -z -Xlinker now -Xlinker -z -Xlinker relro -Xlinker -z -Xlinker pack-relative-relocs
# What runs most is inlined and lies together. Its name changes with what is in it, so that all is built anew.
PROFILE := $(CURDIR)/.build/profile-$(firstword $(shell cksum packaging/profile.proftext))
BUILD_RELEASE = packaging/profile index $(PROFILE) && $(BUILD)
# Release builds have a folder of their own, so that one can go on beside a debug build.
OPTIMISED := .build/optimised
RELEASE_FLAGS := $(COMMON_FLAGS) --scratch-path $(OPTIMISED) \
	-Xswiftc -Xfrontend -Xswiftc -ir-profile-use=$(PROFILE)
RELEASE := $(RELEASE_FLAGS) --product hokmd
SIMULATE := $(RELEASE_FLAGS) --product hokmd-simulate
FUZZ := $(RELEASE_FLAGS) --product hokmd-fuzz
# Who builds only once need not be able to build again in parts: whole modules take a fifth less work.
DEBUG_FLAGS := $(if $(CI),-Xswiftc -whole-module-optimization -Xswiftc -num-threads -Xswiftc 2)
# What was compiled so and what was compiled file by file do not link with each other.
BUILD_DEBUG = echo '$(DEBUG_FLAGS)' | cmp --silent - .build/flags || \
	{ rm -rf .build/*/debug/*.build && mkdir -p .build && echo '$(DEBUG_FLAGS)' >.build/flags; } && \
	swift build $(DEBUG_FLAGS)
# More flags for `make run`, as in: make run FLAGS='--players 0.0.0.0:8080'
FLAGS ?=

# How long each parser is fuzzed, and how long fresh seeds are simulated.
SECONDS ?= 60
SIMULATE_SECONDS ?= 90

# Packages of earlier releases, for the tests of upgrades; without any, these are left out.
RELEASED_PACKAGES ?= $(wildcard ../*/released/*/hokmd_*.deb)

.PHONY: run test build-tests computing-tests waiting-tests end-to-end-tests other-tests strangers FORCE \
	upgrades ci debug optimised build-optimised computing build-fuzz simulate simulate-clusters profile fuzz conformance \
	release deb check-package check-docs example lint format clean dependencies package-dependencies test-dependencies

run: dependencies
	@$(BUILD_DEBUG) --product hokmd
	@exec .build/debug/hokmd --mode all $(FLAGS)

# What computes keeps a core from what waits for sockets and clocks, so each kind runs by itself, and
# few tests at a time: else some wait for a turn until their own limits end them.
COMPUTING := (Core|Game|JSON|PlayerProtocol|Policy|Referee|Simulation|Text|YAML)Tests|RandomFailoverTests|StormTests
# Nothing is built here, so two may run beside each other.
TEST := swift test --skip-build --ignore-lock --disable-xctest
# The storms of `make test` are the same each time, those of `make simulate` are fresh.
SEED ?= 1
FEW := SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=2

# All tests; the unit tests' closing lines come last.
test: test-dependencies lint
	$(MAKE) build-tests
	$(MAKE) computing-tests
	$(MAKE) waiting-tests

build-tests:
	@$(BUILD_DEBUG) --build-tests

computing-tests:
	SEED=$(SEED) $(FEW) $(TEST) --filter '$(COMPUTING)' $(SKIP)

waiting-tests:
	$(MAKE) --jobs=2 --output-sync=target strangers
	$(MAKE) end-to-end-tests
	$(MAKE) other-tests

end-to-end-tests:
	$(FEW) $(TEST) --filter EndToEnd

# Nodes of each earlier release and of today in one cluster, with players on it.
upgrades:
	$(if $(RELEASED_PACKAGES),Tests/Upgrade/run $(or $(BINARY),.build/debug/hokmd) $(RELEASED_PACKAGES),\
		@echo 'upgrades: no package of an earlier release in RELEASED_PACKAGES, nothing was tested')

other-tests:
	$(FEW) $(TEST) --skip '$(COMPUTING)|EndToEnd'

# What others made looks at the debug build: conformance suites, a browser, promtool, proxies, a reader of
# the documents. Mostly they wait for each other, so two run at a time.
STRANGERS := Tests/Browser/run Tests/Conformance/autobahn Tests/Conformance/tls Tests/Docs/run \
	Tests/Proxies/run packaging/monitoring/check Examples/check
strangers: $(STRANGERS)
$(STRANGERS): FORCE
	$@
FORCE:

# What continuous integration runs: `make test`, the simulators' seeds that are always the same or failed
# once, three core-minutes of fresh ones of gossip and one of whole clusters, fuzzing, and the package in a
# bare Debian. The fresh seeds follow from the commit's number, so whoever sends a change can try them
# before: `make simulate SIMULATE_COMMIT=HEAD`.
#
# Both cores are to have work all the time, and what waits for sockets and clocks is not to wait for them. So
# two things go on beside each other, and the second has what the first leaves of the processors: first the
# debug build and its tests beside the optimised build, which often has one module only to go on with; then
# the clusters of real processes, which are the optimised program's, beside what computes on virtual time. The
# package is tried alone: it is timed.
ci: test-dependencies package-dependencies lint
	$(MAKE) --jobs=2 --output-sync=target debug optimised
	BINARY=$(CURDIR)/$(BUILT)/hokmd $(MAKE) --jobs=2 --output-sync=target end-to-end-tests computing
	BINARY=$(CURDIR)/$(BUILT)/hokmd $(MAKE) upgrades
	$(call check-package,$(BUILT)/hokmd)

debug:
	$(MAKE) build-tests
	$(MAKE) --jobs=2 --output-sync=target strangers
	$(MAKE) other-tests
	# The seeds that these would simulate are simulated by the optimised program.
	$(MAKE) computing-tests SKIP="--skip 'ClusterSimulationTests|SeedTests'"

# The programs of `make ci`, kept apart since the fuzzers are built over what the others were linked from.
BUILT := .build/programs
optimised:
	nice -n 19 $(MAKE) build-optimised

build-optimised:
	$(BUILD_RELEASE) $(SIMULATE)
	$(BUILD_RELEASE) $(RELEASE)
	install -D -t $(BUILT) $(OPTIMISED)/release/hokmd-simulate $(OPTIMISED)/release/hokmd
	packaging/make-deb $(BUILT)/hokmd

computing:
	nice -n 19 $(MAKE) build-fuzz
	nice -n 19 Tests/SimulationTests/run $(BUILT)/hokmd-simulate 90 HEAD
	nice -n 19 Tests/ClusterSimulationTests/run $(BUILT)/hokmd-simulate 60 HEAD
	SECONDS_EACH=6 nice -n 19 Tools/fuzz/run $(OPTIMISED)/release/hokmd-fuzz

# Three core-minutes of fresh seeds in the simulator (90 s on two cores), every seed that ever failed,
# and some twice: those must come out alike.
simulate: dependencies
	$(BUILD_RELEASE) $(SIMULATE)
	Tests/SimulationTests/run $(OPTIMISED)/release/hokmd-simulate $(SIMULATE_SECONDS) $(SIMULATE_COMMIT)

# The same for clusters with rooms, gateways and players, on one core.
simulate-clusters: dependencies
	$(BUILD_RELEASE) $(SIMULATE)
	Tests/ClusterSimulationTests/run $(OPTIMISED)/release/hokmd-simulate $(SIMULATE_SECONDS) $(SIMULATE_COMMIT)

# Notes anew what runs how often, for every release build from then on.
PROFILING := .build/profiling
profile: dependencies
	$(BUILD) $(COMMON_FLAGS) --scratch-path $(PROFILING) --product hokmd-simulate \
		-Xswiftc -Xfrontend -Xswiftc -ir-profile-generate \
		-Xlinker -u__llvm_profile_runtime -Xlinker $$(packaging/profile runtime)
	packaging/profile take $(PROFILING)/release/hokmd-simulate

build-fuzz:
	export HOKMD_FUZZ=1 && $(BUILD_RELEASE) $(FUZZ)

# libFuzzer over every parser of bytes from outside: make fuzz SECONDS=60
fuzz: dependencies build-fuzz
	SECONDS_EACH=$(SECONDS) Tools/fuzz/run $(OPTIMISED)/release/hokmd-fuzz

# The Autobahn test suite against our WebSocket and sslyze against our TLS: a part of `make test`.
conformance: test-dependencies
	@$(BUILD_DEBUG) --product hokmd
	Tests/Conformance/autobahn
	Tests/Conformance/tls

release: dependencies
	$(BUILD_RELEASE) $(RELEASE)
	@mkdir -p artifacts
	strip -o artifacts/hokmd $(OPTIMISED)/release/hokmd
	@ls -l artifacts/hokmd

# artifacts/hokmd_VERSION_amd64.deb, and its debug symbols beside it.
deb: dependencies
	$(BUILD_RELEASE) $(RELEASE)
	packaging/make-deb $(OPTIMISED)/release/hokmd

# Builds Examples/Bot as a package that depends on hokmd's libraries by URL and version, and runs it.
example: dependencies
	Examples/check

# Installs the package in a bare Debian and does there what its users do.
define check-package
	packaging/check-reproducible --packing $(1)
	packaging/check-package artifacts
endef
check-package: package-dependencies deb
	$(call check-package,$(OPTIMISED)/release/hokmd)

# Runs the commands of the documents.
check-docs: dependencies
	@$(BUILD_DEBUG) --product hokmd
	Tests/Docs/run

lint:
	swift format lint --strict --parallel --recursive $(SOURCES)

format:
	swift format format --in-place --parallel --recursive $(SOURCES)

clean:
	rm -rf .build artifacts

dependencies:
	@packaging/install-build-dependencies

package-dependencies:
	@packaging/install-build-dependencies package

test-dependencies:
	@packaging/install-build-dependencies test
