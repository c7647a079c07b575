- id: go-service
  title: Start an HTTP service in Go
  goal: A small Go service with routes, timeouts, structured logs and tests, using only the standard library.
  also: [new REST API in Go, net/http server, bootstrap a Go web service]
  for: { go: '>=1.22' }
  tags: [go, api]
  steps:
    - do: 'Run `go mod init example.com/app`, and write cmd/app/main.go, which reads the settings and calls `run()`.'
      files: [go.mod, cmd/app/main.go]
      check: { go: 'func main\(' }
    - do: 'Define the routes in a function that returns `http.Handler`, with patterns such as `"GET /items/{id}"`.'
      why: Tests can call the handler without a port.
      files: [internal/server/server.go]
      check: { go: 'http\.Handler' }
    - do: Create an `http.Server` with `ReadHeaderTimeout`, `ReadTimeout` and `IdleTimeout`.
      files: [cmd/app/main.go]
      check: { go: 'ReadHeaderTimeout' }
      beware: ['`http.ListenAndServe` has no timeouts, so slow clients can exhaust all connections.']
    - do: Stop with `signal.NotifyContext` and `server.Shutdown`, and log with `log/slog`.
      files: [cmd/app/main.go]
      check: { go: '\.Shutdown\(' }
    - do: Test the handler with `httptest`.
      files: [internal/server/server_test.go]
      check: { go: 'httptest\.', run: go test ./... }
  done: [go test passes with -race, In-flight requests finish after SIGTERM]

- id: go-container
  title: Build a small container image for a Go program
  goal: An image of a few megabytes that contains the binary and nothing else.
  also: [Dockerfile for Go, static binary in a distroless image, dockerize a Go service, tiny image for a Go binary]
  for: { go: '>=1.21' }
  tags: [go, docker, container]
  steps:
    - do: In a first stage, `COPY go.* ./` (there may be no go.sum) and run `go mod download`, then copy the source.
      why: Modules are downloaded again only when they change.
      files: [Dockerfile]
      check: { docker: 'go mod download' }
    - do: 'Build with `CGO_ENABLED=0 go build -trimpath -ldflags="-s -w"`.'
      files: [Dockerfile]
      check: { docker: 'CGO_ENABLED=0' }
    - do: 'Copy the binary into `gcr.io/distroless/static:nonroot`.'
      files: [Dockerfile]
      check: { docker: 'distroless|scratch' }
      beware: ['`scratch` has no certificates and no time zones.']
  done: [The image is smaller than 20 MB and runs as a non-root user]

- id: spring-security
  title: Secure a Spring Boot API with JSON web tokens
  goal: Every route needs a valid token from your identity provider, except those listed as public.
  also: [Spring Security configuration, OAuth2 resource server, authentication in Java]
  for: { spring: '>=6' }
  tags: [java, spring, auth, jwt]
  steps:
    - do: Add `spring-boot-starter-oauth2-resource-server` (in Boot 4, `spring-boot-starter-security-oauth2-resource-server`).
      files: [pom.xml, build.gradle]
      check: { run: 'grep -sn oauth2-resource-server pom.xml build.gradle build.gradle.kts | grep .' }
    - do: Set `issuer-uri` and `audiences` under `spring.security.oauth2.resourceserver.jwt`.
      files: [src/main/resources/application.yml]
      check: { any: 'issuer-uri' }
      beware: ['Without `audiences`, tokens for other APIs pass.']
    - do: 'Write a `SecurityFilterChain` with the public paths, `anyRequest().authenticated()` and `oauth2ResourceServer(o -> o.jwt(withDefaults()))`.'
      files: [src/main/java]
      check: { java: 'anyRequest\(\)' }
      beware: [Disable CSRF protection only if the API uses no cookies.]
    - do: Check permissions on methods with `@PreAuthorize` and `@EnableMethodSecurity`.
      files: [src/main/java]
      check: { java: '@PreAuthorize' }
    - do: Test without a token and with `jwt()` from spring-security-test.
      files: [src/test/java]
      check: { java: 'jwt\(\)' }
  done: [A route returns 401 without a token and 403 without the permission]

- id: spring-flyway
  title: Manage the database schema of a Spring Boot app with Flyway
  goal: Every schema change is a numbered file, applied once at startup; Hibernate only validates.
  also: [database migrations in Java, schema versioning, Liquibase alternative]
  for: { spring: '>=6' }
  tags: [java, spring, database, migrations]
  steps:
    - do: Add `flyway-core` (with Spring Boot 4, `spring-boot-starter-flyway`) and the module for your database, such as `flyway-database-postgresql`.
      files: [pom.xml, build.gradle]
      check: { run: 'grep -sn flyway pom.xml build.gradle build.gradle.kts | grep .' }
    - do: 'Write src/main/resources/db/migration/V1__first_tables.sql.'
      files: [src/main/resources/db/migration]
      check: { run: 'ls src/main/resources/db/migration/V*__*.sql 2>/dev/null | grep .' }
      beware:
        [
          Never edit a migration that has run; Flyway compares its checksum.,
          'If the database already has these tables, start once with `spring.flyway.baseline-on-migrate=true`, which skips V1.',
        ]
    - do: 'Set `spring.jpa.hibernate.ddl-auto: validate`.'
      why: Otherwise Hibernate may change tables by itself.
      files: [src/main/resources/application.yml]
      check: { any: 'ddl-auto[:=] *validate' }
    - do: Run the tests against a real database with Testcontainers.
      files: [src/test/java]
      check: { java: 'Testcontainers|@ServiceConnection|PostgreSQLContainer' }
  done: [An empty database gets the whole schema at startup]

- id: spring-metrics
  title: Publish health and metrics of a Spring Boot app
  goal: The platform sees whether the app is ready, and Prometheus reads its metrics.
  also: [Spring Boot Actuator, Micrometer metrics, readiness probe in Java]
  for: { spring: '>=6' }
  tags: [java, spring, metrics, health, observability]
  steps:
    - do: Add `spring-boot-starter-actuator` and `micrometer-registry-prometheus`.
      files: [pom.xml, build.gradle]
      check: { run: 'grep -sn micrometer-registry-prometheus pom.xml build.gradle build.gradle.kts | grep .' }
    - do: 'Expose only what is needed: `management.endpoints.web.exposure.include: health,prometheus`, on a separate port.'
      files: [src/main/resources/application.yml]
      check: { any: 'exposure\.include.*prometheus|include:.*prometheus' }
      beware: ['`heapdump` and `env` can contain passwords; never expose `*` to the network.']
    - do: 'Under `management.endpoint.health`, enable `probes.enabled` and `probes.add-additional-paths`, and set `group.readiness.include: readinessState,db`. Point the probes at /readyz and /livez on the main port.'
      why: The separate port can answer while the main one hangs.
      files: [src/main/resources/application.yml]
      check: { any: 'probes(\.[a-z]|:)|health/readiness' }
    - do: Record business metrics with `MeterRegistry`.
      files: [src/main/java]
      check: { java: 'MeterRegistry' }
  done: [Readiness fails while the database is down, Prometheus shows request durations]

- id: rust-service
  title: Start an HTTP service in Rust with axum
  goal: A small Rust service with routes, errors as JSON, logs and tests.
  also: [new REST API in Rust, axum and tokio project, web server in Rust]
  for: { rust: '>=1.75' }
  tags: [rust, api, axum]
  steps:
    - do: 'Run `cargo new app`, and add `axum`, `tokio` with `full`, `serde` with `derive`, and `tracing-subscriber`.'
      files: [Cargo.toml]
      check: { in: Cargo.toml, text: '^axum' }
    - do: Write a function `app(state) -> Router` with the routes, and serve it in `main`.
      why: Tests can call the router without a port.
      files: [src/main.rs, src/lib.rs]
      check: { rs: 'Router::new\(' }
    - do: 'Write an error type that implements `IntoResponse`, and return `Result` from the handlers.'
      files: [src/error.rs]
      check: { rs: 'impl IntoResponse for' }
      beware: [Blocking work in a handler stalls other requests; use `spawn_blocking`.]
    - do: Stop on `SignalKind::terminate()` with `with_graceful_shutdown`. Add `TraceLayer` and `TimeoutLayer` from tower-http (features `trace` and `timeout`), and call `tracing_subscriber::fmt::init()`.
      files: [src/main.rs]
      check: { rs: 'with_graceful_shutdown' }
      beware: [Requests are logged only with `RUST_LOG=tower_http=debug`.]
    - do: Test with tower's `oneshot` (feature `util`).
      files: [tests/api.rs]
      check: { rs: 'oneshot\(', run: cargo test }
  done: [cargo test passes, In-flight requests finish after SIGTERM]

- id: rust-cli
  title: Write a command-line tool in Rust with clap
  goal: A single binary that has help text, and works in pipes and scripts.
  also:
    [terminal program in Rust, argument parsing with clap derive, subcommands, command in Rust that takes arguments]
  for: { rust: '>=1.75' }
  tags: [rust, cli]
  steps:
    - do: 'Run `cargo new tool`, and add `clap` with `derive`, and `anyhow`.'
      files: [Cargo.toml]
      check: { in: Cargo.toml, text: '^clap' }
    - do: 'Describe the arguments as a struct with `#[derive(Parser)]`; its doc comments become the help text.'
      files: [src/main.rs]
      check: { rs: 'derive\(.*Parser' }
    - do: 'Return `anyhow::Result<()>` from `main`, with `.context("what was tried")` where something can fail.'
      files: [src/main.rs]
      check: { rs: 'context\(' }
      beware: ['`println!` panics when the pipe is closed; write to a locked stdout and handle the error.']
    - do: Test the program with `assert_cmd`.
      files: [tests/cli.rs]
      check: { rs: 'assert_cmd', run: cargo test }
  done: [--help lists every flag, A missing file gives a message and an exit code]

- id: rust-ci
  title: Test a Rust project in GitHub Actions
  goal: Every push is formatted, linted and tested, with the compiled dependencies cached between runs.
  also: [continuous integration for cargo, clippy and rustfmt in CI, automated checks for Rust]
  for: { rust: '>=1.75' }
  tags: [rust, ci, github]
  steps:
    - do: Pin the toolchain in rust-toolchain.toml, with the components rustfmt and clippy.
      files: [rust-toolchain.toml]
      check: { in: rust-toolchain.toml, text: 'channel' }
    - do: 'Write .github/workflows/ci.yml with `cargo fmt --check`, `cargo clippy --locked --all-targets -- -D warnings` and `cargo test --locked`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'cargo clippy' }
      beware: ['Keep `-D warnings` out of the source; new compiler warnings would break builds of old releases.']
    - do: Cache compiled dependencies with Swatinem/rust-cache, before the cargo steps.
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'rust-cache|actions/cache' }
  done: [A clippy warning fails the pull request]

- id: cmake-tests
  title: Add unit tests to a C++ project with CMake
  goal: The tests are built with the project and run with one command, also with sanitizers.
  also: [GoogleTest or Catch2 setup, ctest, test C++ code, try out C++ functions automatically]
  for: { cmake: '>=3.20' }
  tags: [cpp, cmake, test]
  steps:
    - do: Move the code into a library target, so that the executable and the tests both link it.
      files: [CMakeLists.txt]
      check: { in: CMakeLists.txt, text: 'add_library' }
    - do: Fetch GoogleTest with `FetchContent`, at a pinned version.
      files: [CMakeLists.txt, tests/CMakeLists.txt]
      check: { run: "grep -rsn --include=CMakeLists.txt -E 'GTest|googletest|Catch2' . | head -3 | grep ." }
    - do: Call `enable_testing()` in the top-level CMakeLists.txt, and register the tests with `include(GoogleTest)` and `gtest_discover_tests`.
      files: [CMakeLists.txt]
      check: { in: CMakeLists.txt, text: 'enable_testing' }
      beware: ['If `enable_testing()` is only called in a subdirectory, ctest finds no tests at the top level.']
    - do: 'Build a second time with `-fsanitize=address,undefined -fno-sanitize-recover=all`, and run `ctest --output-on-failure` in both.'
      why: Many memory bugs pass every test without sanitizers. Without the second flag, undefined behaviour fails no test.
      files: [CMakePresets.json]
      check: { any: 'fsanitize' }
  done: [ctest passes with and without sanitizers]

- id: dotnet-api
  title: Start a web API in ASP.NET Core
  goal: A small C# service with validated input, a uniform error format, and in-memory tests.
  also: [new REST API in C#, minimal API project, .NET web service, JSON service in C#]
  for: { dotnet: '>=8' }
  tags: [csharp, dotnet, api]
  steps:
    - do: 'Run `dotnet new webapi -o Api`, and set `TreatWarningsAsErrors`.'
      files: [Api/Api.csproj]
      check: { run: "git grep --untracked -n 'Sdk.Web' -- '*.csproj'" }
    - do: 'Group routes in classes with `app.MapGroup("/items")`, and return `TypedResults`. Validate input with attributes such as `[Range]` on public types and `AddValidation()`; before .NET 10, in the handler.'
      files: [Api/Program.cs]
      check: { cs: 'MapGroup\(' }
    - do: 'Add `AddProblemDetails()`, `UseExceptionHandler()` and `UseStatusCodePages()`.'
      why: Clients then get every error in the same format.
      files: [Api/Program.cs]
      check: { cs: 'AddProblemDetails' }
    - do: Run `dotnet new xunit -o Api.Tests`, `dotnet new sln` and `dotnet sln add Api Api.Tests`. Reference Api and `Microsoft.AspNetCore.Mvc.Testing`, and test with `WebApplicationFactory<Program>`.
      files: [Api.Tests]
      check: { cs: 'WebApplicationFactory', run: dotnet test }
      beware: ['Before .NET 10, end Program.cs with `public partial class Program { }`.']
  done: [dotnet test passes]

- id: rails-jobs
  title: Run slow work in background jobs in Rails
  goal: Requests return immediately; slow work is done by a worker, and is retried when it fails.
  also:
    [
      Active Job setup,
      Sidekiq or Solid Queue,
      asynchronous tasks in Ruby,
      a long task blocks the web requests,
      do the work after the response was sent,
    ]
  for: { rails: '>=7' }
  tags: [ruby, rails, queue, jobs]
  steps:
    - do: 'Add the gem `sidekiq` (Redis) or `solid_queue` (database; run `bin/rails solid_queue:install`), and set `config.active_job.queue_adapter`. Start a worker: `bundle exec sidekiq` or `bin/jobs`.'
      files: [Gemfile, config/application.rb]
      check: { rb: 'queue_adapter' }
    - do: 'Create a job with `bin/rails generate job NAME`, with `retry_on` and `discard_on`.'
      files: [app/jobs]
      check: { rb: 'retry_on|sidekiq_options' }
      beware: [A job may run twice; make it idempotent.]
    - do: Enqueue it after the transaction is committed, with the record as argument.
      why: Otherwise the worker may look for a row that does not exist yet.
      files: [app/models, app/controllers]
      check: { rb: 'perform_later|perform_async' }
    - do: Set the adapter to `:test` in config/environments/test.rb, and test with `assert_enqueued_with` and `perform_enqueued_jobs`.
      files: [test/jobs]
      check: { rb: 'perform_enqueued_jobs|assert_enqueued', run: bin/rails test }
  done: [The request returns before the work is done]

- id: flask-app
  title: Structure a Flask app with blueprints and tests
  goal: Routes are grouped in blueprints, settings come from the environment, and each test creates its own app.
  also: [Flask project layout, application factory, organise a growing Flask app]
  for: { flask: '>=2.3' }
  tags: [python, flask, api]
  steps:
    - do: Write `create_app(config=None)` in app/__init__.py, which creates the `Flask` object, reads settings and registers blueprints.
      why: A global app keeps its state from one test to the next.
      files: [app/__init__.py]
      check: { py: 'def create_app\(' }
    - do: Move each group of routes into a `Blueprint`.
      files: [app/routes]
      check: { py: 'Blueprint\(' }
    - do: Add error handlers that return JSON with a status code.
      files: [app/errors.py]
      check: { py: 'errorhandler\(' }
    - do: Write a fixture that creates the app and its `test_client()`, and a test that uses it.
      files: [tests/conftest.py]
      check: { py: 'test_client\(', run: python -m pytest -q }
    - do: In production start it with gunicorn or waitress.
      files: [Dockerfile, requirements.txt]
      check: { any: 'gunicorn|waitress' }
      beware: ['`flask run` and debug mode are for development; the debugger allows arbitrary code execution.']
  done: [pytest passes, The app starts under gunicorn]
