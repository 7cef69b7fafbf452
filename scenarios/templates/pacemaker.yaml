# yaml-language-server: $schema=orrery.schema.json
# Two Pacemaker nodes with fencing keep a resource running
#
# Build the image with 'orrery image pacemaker.yaml', and search with 'orrery fuzz pacemaker.yaml'.
# The two `setup` commands write the configuration; put your own there. See docs/guides/testing/fencing.md.
name: Pacemaker runs a resource on one of two nodes
networks: {lan: {rate: 1Gbit/s, delay: 100us}}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
resources: {web: {}}                  # the oracle one-holder forbids two holders
images:
  ha:
    debian: [corosync, pacemaker, pacemaker-cli-utils, sbd]
    files:
      - to: /usr/lib/ocf/resource.d/orrery/Holder
        mode: "755"
        text: |
          #!/bin/sh
          name=$$OCF_RESOURCE_INSTANCE
          report() { /.orrery/bin/orrery-report "{\"$$1\": \"$$name\"}"; }
          case $$1 in
          start) : >/run/$$name.held && report holds ;;
          stop) report releases && rm -f /run/$$name.held ;;
          monitor) [ -e /run/$$name.held ] || exit 7 ;;
          meta-data) echo '<resource-agent name="Holder"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
          *) exit 3 ;;
          esac
vms:
  h1..h2:
    node: node1..node2
    starts-with-node: true
    memory: 320MiB                    # corosync locks 146 MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: ha
      fence-agent: {delay: 1s}        # installs fence_orrery; the power switch takes this long
      reboot-time: 5s
      services:
        log: {run: syslogd -nS -l 6 -O -}
        corosync:
          env: {TOKEN: "3000", CONSENSUS: "3600"}           # timeouts in ms
          setup: |
            cat >/etc/corosync/corosync.conf <<END
            totem {
              version: 2
              cluster_name: pair
              token: $$TOKEN
              consensus: $$CONSENSUS
            }
            system {
              # With real-time priority and one processor, corosync is busy for seconds at each start.
              sched_rr: no
            }
            logging {
              to_syslog: no
            }
            quorum {
              provider: corosync_votequorum
              two_node: 1
            }
            nodelist {
            $$(for i in 1 2; do printf '%s\n' 'node {' "name: h$$i" "ring0_addr: h$$i" "nodeid: $$i" '}'; done)
            }
            END
          run: corosync -f
        pacemaker:
          # In a partition both nodes fence. The fencing of h1 waits, so that h1 wins.
          env: {FENCE_DELAYS: "h1:10s;h2:0s", PCMK_logfile: none}
          setup: |
            cat >/var/lib/pacemaker/cib/cib.xml <<END
            <cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
              <crm_config><cluster_property_set id="cib-bootstrap-options">
                <nvpair id="deadtime" name="dc-deadtime" value="3s"/>
              </cluster_property_set></crm_config>
              <nodes/>
              <resources>
                <primitive id="power" class="stonith" type="fence_orrery"><instance_attributes id="device">
                  <nvpair id="delays" name="pcmk_delay_base" value="$$FENCE_DELAYS"/>
                </instance_attributes></primitive>
                <primitive id="web" class="ocf" provider="orrery" type="Holder"/>
              </resources>
              <constraints/>
              <rsc_defaults><meta_attributes id="all"><nvpair id="stay" name="resource-stickiness" value="1"/></meta_attributes></rsc_defaults>
            </configuration><status/></cib>
            END
            chown hacluster:haclient /var/lib/pacemaker/cib/cib.xml
          run: pacemakerd -f
timeline:
  # The faults of a search begin with this item, when the cluster has formed.
  - {when: web.held, delay: 1s, exec: {vm: h1, run: sleep 5}, as: formed}
end: {when: formed.end, at-most: 1min}
expect: [web.held]
