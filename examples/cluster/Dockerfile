# An image with splitbrain and your scenarios. Copy this file and .dockerignore next to your package.json, which must
# list splitbrain, and for workers also bullmq and ioredis.
FROM node:26-slim
WORKDIR /app
RUN mkdir .splitbrain && chown node:node . .splitbrain
USER node
COPY --chown=node:node package.json package-lock.json ./
RUN npm ci && npm cache clean --force
COPY --chown=node:node . .
# Without npx in between, a worker receives SIGTERM and can return its jobs to the queue.
ENTRYPOINT ["node_modules/.bin/splitbrain"]
CMD ["--help"]
