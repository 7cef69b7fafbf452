services: {cache: {image: cache, command: $OWN $SHELL_WINS, volumes: [./.env:/env:ro]}}
