# Three nodes of an application with Docker Compose; embedded.md explains it. Replace "app" and the image by yours.
x-node: &node
  image: registry.example.com/app:1.0.0
  restart: unless-stopped
  stop_grace_period: 30s # lets running work finish; the default is 10 s
  environment:
    OMNIPAXOS_CLUSTERSIZE: "3"
    OMNIPAXOS_PEERURLPATTERN: http://app-{pid}:7400
    OMNIPAXOS_TRANSPORT_SHAREDSECRET: ${OMNIPAXOS_SECRET:?set it to a long random text}
    OMNIPAXOS_STORAGE_DIRECTORY: /var/lib/omnipaxos

services:
  app-1:
    <<: *node
    hostname: app-1 # makes it node 1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["app-1:/var/lib/omnipaxos"]
  app-2:
    <<: *node
    hostname: app-2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["app-2:/var/lib/omnipaxos"]
  app-3:
    <<: *node
    hostname: app-3
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["app-3:/var/lib/omnipaxos"]

volumes:
  app-1:
  app-2:
  app-3:
