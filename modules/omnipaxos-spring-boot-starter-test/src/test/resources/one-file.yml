# Serves a laptop, where nothing is set, and three machines. Every variable is one of production.
omnipaxos:
  pid: ${NODE:1}
  advertised-url: https://app-${NODE}.example.com/shop
  peers:
    1: ${ONE:}
    2: ${TWO:}
    3: http://${HOST_3}:8080
  storage:
    directory: ${DATA_DIR}
  transport:
    port: 9090
    ssl-bundle: peers
