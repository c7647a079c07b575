# docker build -f deploy/Dockerfile -t mcp-swarm .      in the folder of the project
FROM node:24-bookworm-slim AS build
WORKDIR /source
COPY . .
RUN npm ci --ignore-scripts && node_modules/.bin/node scripts/build.ts && find dist -name '*.map' -delete
# A clone that was made under umask 077 is closed to the user of the image.
RUN chmod -R a+rX bin dist

FROM node:24-bookworm-slim
COPY --from=build /source/bin /opt/mcp-swarm/bin
COPY --from=build /source/dist /opt/mcp-swarm/dist
RUN ln -s /opt/mcp-swarm/bin/mcp-swarm /usr/local/bin/mcp-swarm && install -d -m 0700 -o 1000 -g 1000 /state
ENV MCP_SWARM_STATE_DIR=/state
USER 1000:1000
VOLUME /state
EXPOSE 7801
# Does not depend on other nodes.
HEALTHCHECK --interval=30s --timeout=10s --start-period=30s CMD ["mcp-swarm", "status"]
ENTRYPOINT ["mcp-swarm"]
CMD ["start"]
