services:
  bottom: {image: web, command: serve, env_file: base.env, environment: [A=bottom, B=bottom], volumes: [.:/site:ro]}
  middle: {extends: bottom, environment: {B: middle}, healthcheck: {test: [CMD-SHELL, "true"]}}
