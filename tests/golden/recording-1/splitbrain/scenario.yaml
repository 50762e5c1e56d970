name: seats
summary: Concurrent requests have the outcome of some serial order.
nodes: [ web ]
programs:
  web: npm start
addresses:
  web:3000: web
recording:
  folder: ./recording
  command: node test.js
env:
  PORT: "3000"
  SPLITBRAIN_HIDE_ENV_FILES: true # the application finds only the recorded .env
client: ./recording/client.mjs
clients:
  count: 2
  setup: setup
  start: 5s
  timeout: 3s
  operations:
    - { request: postBookings }
until: 10s
check: { consistency: linearizable, model: self }
strict: true
notChecked:
  other routes and arguments: the client has only a sample of the recorded requests that succeeded; --coverage lists the code that never ran
