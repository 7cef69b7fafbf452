services:
  forms:
    image: db:${TAG:-7}
    environment:
      A: $SET ${SET}x $UNSET. $$SET $ $1 5$
      B: ${SET:-d} ${EMPTY:-d} ${UNSET:-d} ${SET-d} ${EMPTY-d} ${UNSET-d}
      C: ${SET:+r} ${EMPTY:+r} ${UNSET:+r} ${SET+r} ${EMPTY+r} ${UNSET+r}
      D: ${SET:?e} ${EMPTY?e} ${SET:+--x ${SET}} ${UNSET:+--x ${SET}} ${UNSET:-${EMPTY:-${SET}}}}
      E: '${UNSET:-{"a": {"b": 1}}} ${SET:-{"a": 1}} ${UNSET:-a:-b?c} ${UNSET:-$$x}'
      F: $USES $EXPORTED $COMPOSE_PROJECT_NAME
      G: '${SET:-{{.Name}}} ${UNSET:-{}}'
      H: ${SET:-${UNSET:?unused}}
      I: '${UNSET:-a{b} {name}'
      $SET: key
      SET:
      UNSET:
      N1: 1.10
      N2: 0x10
      N3: 010
      N4: 1_000
      N5: True
      N6: yes
      N7: 1e3
      N8: "1.10"
      N9: 2001-01-01
      NA: 089
      NB: 12345678901234567890123
      NC: +5
      ND: 15.0
      NE: !!str 010
      NF: NULL
      NG: 1234567.0
      J: '${SET:-{}} ${SET}'
    command: serve "a b" 'c $$d' e\ f "g\"h\n" '' ${UNSET} {name} `x y` $$(a b) a#b
    entrypoint: [/bin/it, $SET]
  files:
    image: db
    env_file: [first.env, {path: absent.env, required: false}, second.env, {path: raw.env, format: raw}]
    environment: [BY_SERVICE=service, OWN=a=b, $SET=key, UNRESOLVED]
    command: first && second
    profiles: [wanted]
  redirects: {image: db, command: first 2>log, entrypoint: ""}
  hidden: {image: db, profiles: [debug], env_file: absent.env}
