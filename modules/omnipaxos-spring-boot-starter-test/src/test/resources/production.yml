# As the README shows it, and with a directory that no test can write to.
omnipaxos:
  pid: ${NODE}
  peers:
    1: http://app-1.internal:8080
    2: http://app-2.internal:8080
    3: http://app-3.internal:8080
  storage:
    type: file
    directory: /dev/null/omnipaxos
  transport:
    port: 8081
    shared-secret: ${OMNIPAXOS_SECRET}

management:
  endpoints:
    web:
      exposure:
        include: health,omnipaxos,metrics
