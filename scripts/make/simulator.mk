# Builds the simulator for browsers, B/simulator.html, from the engine, the player and web/simulator.

# With SIMULATOR=1, a target that ships the page first renews it, and with 0 it ships none. So an old page is never shipped.
HAS_EMSCRIPTEN  = $(or $(wildcard $(EMSCRIPTEN)/installed),$(shell type -P micromamba))
HAS_NODE        = $(shell scripts/need-node.sh 2>/dev/null && echo 1)
SIMULATOR      ?= $(if $(and $(filter deb site,$(MAKECMDGOALS)),$(HAS_EMSCRIPTEN),$(HAS_NODE)),1,0)
ships_simulator = $(filter 1,$(SIMULATOR))
renew_simulator = $(if $(ships_simulator),$(MAKE) simulator,echo 'The simulator for browsers is left out. It needs micromamba, Node.js 26, and SIMULATOR=1.')

SIMULATOR_MODULES := $B/npm/node_modules
SIMULATOR_SCRIPTS := $B/simulator/main.js $B/simulator/worker.js

$(SIMULATOR_MODULES)/.installed: web/package.json web/package-lock.json web/.npmrc
	$(call say,NPM)
	$Qscripts/npm-packages.sh $B/npm && touch $@
$(SIMULATOR_SCRIPTS): $B/simulator/%.js: $(wildcard web/simulator/*.js web/assessment/*.js web/page/*.js) $B/engine/engine.js $(SIMULATOR_MODULES)/.installed
	$QNODE_PATH=$(abspath $(SIMULATOR_MODULES)) $(SIMULATOR_MODULES)/.bin/esbuild web/simulator/$*.js --outfile=$@ --tsconfig-raw={} \
	    --bundle --minify --format=iife --legal-comments=none --log-level=error --alias:orrery-engine=$(abspath $B/engine/engine.js)
$B/simulator.html: $(SIMULATOR_SCRIPTS) $B/engine/orrery.wasm $B/wasm/player.wasm $(WEB_FONTS) $(ORRERY) $(wildcard web/*.py web/simulator/page.* web/assessment/*.css) \
                   $(wildcard scenarios/*.yaml scenarios/*/*.yaml scenarios/*/*/*.yaml) LICENSE docs/orrery.schema.json \
                   docs/tutorials/lessons.md docs/guides/cluster/answers.md docs/guides/cluster/import.md tools/powershell/Export-OrreryInventory.ps1
	$(call say,PAGE)
	$QPYTHONDONTWRITEBYTECODE=1 web/assemble_simulator.py $B $(EMSCRIPTEN_ROOT) $B/wasm/player.wasm $(WEB_FONTS) >$@

simulator:                                  ## set up Emscripten and the npm packages, and build the simulator for browsers, B/simulator.html
	@scripts/need-node.sh
	@VIZ=$(VIZ) scripts/deps.sh run web
	@$(MAKE) $B/simulator.html WEB=1
.PHONY: simulator
