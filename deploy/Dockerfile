# In the project's root folder: docker build -f deploy/Dockerfile -t mcp-swarm:0.4.0 .
FROM node:26-bookworm-slim AS build
WORKDIR /source
COPY . .
RUN npm ci --ignore-scripts && node scripts/build.ts && find dist -name '*.map' -delete
# User 1000 could not read a clone that was made with umask 077.
RUN chmod -R a+rX bin dist

FROM node:26-bookworm-slim
COPY --from=build /source/bin /opt/mcp-swarm/bin
COPY --from=build /source/dist /opt/mcp-swarm/dist
RUN ln -s /opt/mcp-swarm/bin/mcp-swarm /usr/local/bin/mcp-swarm && install -d -m 0700 -o 1000 -g 1000 /state
ENV MCP_SWARM_STATE_DIR=/state
USER 1000:1000
VOLUME /state
EXPOSE 7801
# The check passes without a leader or other nodes.
HEALTHCHECK --interval=30s --timeout=10s --start-period=30s CMD ["mcp-swarm", "status"]
ENTRYPOINT ["mcp-swarm"]
CMD ["start"]
