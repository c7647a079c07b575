- id: fastapi-start
  title: Start a FastAPI service with tests
  goal: A small FastAPI service with validated input, tests, and API docs at /docs.
  also: [new Python REST API from scratch, set up a FastAPI project, bootstrap a web service in Python]
  for: { fastapi: '>=0.100' }
  tags: [python, api]
  steps:
    - do: 'Create a virtual environment with `python -m venv .venv`, list `fastapi`, `uvicorn`, `pytest` and `httpx2` (`httpx` for an older Starlette) in pyproject.toml or requirements.txt, and install them.'
      files: [pyproject.toml, requirements.txt]
      check: { pip: '[Ff]ast[Aa][Pp][Ii]' }
    - do: Write `create_app()` in app/main.py, which creates the `FastAPI` object and adds the routers, and `app = create_app()` below it.
      why: Tests can create their own app with different settings.
      files: [app/main.py]
      check: { py: 'FastAPI\(' }
    - do: Add a route `GET /health` that returns `{"status":"ok"}`.
      files: [app/main.py]
      check: { py: '/health' }
    - do: Describe request and response bodies with Pydantic models, with length limits.
      files: [app/models.py]
      check: { py: '\(BaseModel\)' }
    - do: Test the routes with `TestClient`.
      files: [tests/test_app.py]
      check: { py: 'TestClient\(', run: python -m pytest -q }
      beware: ['An `async def` route that calls blocking code blocks all other requests; use `def` for such routes.']
  done: [uvicorn app.main:app responds on /health, pytest passes]

- id: fastapi-auth
  title: Protect FastAPI routes with a login and tokens
  goal: Users log in with a password and get a short-lived token; protected routes return 401 without it.
  also:
    [
      authentication for a Python API,
      bearer token dependency,
      current user in FastAPI,
      hash and store the passwords of users,
    ]
  for: { fastapi: '>=0.100' }
  tags: [python, auth, jwt]
  steps:
    - do: Install `pyjwt`, `pwdlib[argon2]` and `python-multipart`.
      files: [pyproject.toml, requirements.txt]
      check: { pip: '[Pp]y[Jj][Ww][Tt]|python-jose|[Aa]uthlib' }
    - do: Add `POST /token`, which takes `OAuth2PasswordRequestForm`, checks the hash, and returns a token with `sub` (a string) and `exp` as `access_token`.
      files: [app/auth.py]
      check: { py: 'OAuth2PasswordRequestForm' }
      beware: [Read the secret from the environment; otherwise anyone who can read the source can sign tokens.]
    - do: Write a dependency `current_user` that decodes the token with an explicit list of algorithms, and raises 401 if it is invalid.
      files: [app/auth.py]
      check: { py: 'algorithms=' }
    - do: 'Put it on the router for all protected routes: `APIRouter(dependencies=[Depends(current_user)])`.'
      why: New routes are then protected by default.
      files: [app/routes]
      check: { py: 'dependencies=\[' }
    - do: Test without a token, with an expired one and with a valid one.
      files: [tests/test_auth.py]
      check: { py: '[ (=_]401', run: python -m pytest -q }
  done: [A protected route returns 401 without a token, /docs has a working login button]

- id: fastapi-pagination
  title: Split long lists of a FastAPI service into pages
  goal: Lists come in pages of bounded size, and the next page is found fast however deep it is.
  also: [paginate SQLAlchemy queries, cursor pagination in Python, limit list responses]
  for: { fastapi: '>=0.100' }
  tags: [python, api, pagination, sqlalchemy]
  steps:
    - do: 'Choose a unique sort order, such as `created_at, id`, with an index on these columns.'
      files: [app/models.py]
      check: { py: 'Index\(.*id' }
    - do: 'Accept `limit: Annotated[int, Query(ge=1, le=100)] = 20` and an optional `cursor`.'
      files: [app/routes]
      check: { py: 'le=[0-9]+' }
    - do: 'Filter with `tuple_(Item.created_at, Item.id) < (t, i)` and read `limit + 1` rows.'
      why: The extra row tells whether there is a next page without counting.
      files: [app/routes]
      check: { py: 'limit *\+ *1' }
      beware: ['`offset` reads all rows before the page, and repeats rows when some are added.']
    - do: Return `items` and `next`, and test that all pages together contain each row once.
      files: [tests]
      check: { py: 'cursor', run: python -m pytest -q }
  done: [Pages together contain every row once, The last page has no cursor]

- id: fastapi-upload
  title: Accept file uploads in FastAPI
  goal: Users upload files of bounded size and known type, without filling the memory.
  also: [UploadFile endpoint, multipart upload in Python, receive images or documents]
  for: { fastapi: '>=0.100' }
  tags: [python, upload, files]
  steps:
    - do: Install `python-multipart`.
      files: [pyproject.toml, requirements.txt]
      check: { pip: 'python-multipart|fastapi\[(standard|all)' }
    - do: 'Take `file: UploadFile`, read it in chunks and stop with 413 when it gets too big.'
      files: [app/routes/upload.py]
      check: { py: '[(=]413|HTTP_413' }
      beware: ['`await file.read()` without a size reads all of it into memory.']
    - do: Detect the type from the first bytes, and store the file under a random name outside the app directory.
      why: The file name and content type come from the client and can be anything.
      files: [app/routes/upload.py]
      check: { py: 'uuid4\(|token_(hex|urlsafe)\(', with: 'startswith\(|magic|filetype|Image\.open' }
    - do: Test a valid file and one that is too big.
      files: [tests]
      check: { py: 'files=', run: python -m pytest -q }
  done: [A file that is too big gets 413]

- id: fastapi-rate-limit
  title: Limit how often clients may call a FastAPI service
  goal: A client that sends too many requests gets 429 and is told when to retry.
  also:
    [
      throttle requests in Python,
      slowapi,
      request quota per user,
      slow down scrapers and bots,
      too many calls from one client,
    ]
  for: { fastapi: '>=0.100' }
  tags: [python, api, rate limit]
  steps:
    - do: Install `slowapi`.
      files: [pyproject.toml, requirements.txt]
      check: { pip: 'slowapi' }
    - do: 'Create a `Limiter(key_func=get_remote_address, headers_enabled=True)`, put it on `app.state.limiter`, and add its handler for `RateLimitExceeded`.'
      files: [app/main.py]
      check: { py: 'Limiter\(' }
      beware:
        [
          'Behind a proxy start uvicorn with --proxy-headers and --forwarded-allow-ips, or all clients share one limit.',
        ]
    - do: 'Put `@limiter.limit("5/minute")` below the route decorator of expensive routes; they need the parameters `request: Request` and `response: Response`.'
      files: [app/routes]
      check: { py: 'limiter\.limit\(' }
    - do: Install `redis` and set `storage_uri` to a Redis URL when there is more than one process.
      why: Otherwise each process counts separately.
      files: [app/main.py]
      check: { py: 'storage_uri' }
    - do: Test that the first request over the limit gets 429.
      files: [tests]
      check: { py: '429', run: python -m pytest -q }
  done: [The first request over the limit gets 429]

- id: alembic-migrations
  title: Manage the database schema with Alembic
  goal: Every model change is a reviewed migration, applied once and in order on every database.
  also: [SQLAlchemy migrations, schema versioning in Python, alter tables safely]
  for: { sqlalchemy: '>=2' }
  tags: [python, database, migrations, sqlalchemy]
  steps:
    - do: Install `alembic` and run `alembic init migrations`.
      files: [alembic.ini, migrations/env.py]
      check: { file: '*alembic.ini' }
    - do: In migrations/env.py set `target_metadata` to your models' metadata, and read the database URL from the environment.
      files: [migrations/env.py]
      check: { py: 'target_metadata = [A-Za-z_]+\.' }
    - do: Name constraints with a `naming_convention` on the metadata.
      why: Migrations cannot reliably drop unnamed constraints later.
      files: [app/models.py]
      check: { py: 'naming_convention' }
    - do: 'Generate a migration with `alembic revision --autogenerate -m "what"`, then review and correct it.'
      files: [migrations/versions]
      check:
        { run: "git ls-files -co --exclude-standard '*migrations/versions/*.py' '*alembic/versions/*.py' | grep ." }
      beware: ['A renamed column is generated as drop and add, which loses its data.']
    - do: Run `alembic upgrade head` before the new version starts, and `alembic check` in CI.
      files: [.github/workflows]
      check: { any: '(alembic|flask db) (upgrade|check)' }
  done: [An empty database gets the whole schema with one command, alembic check finds no difference]

- id: celery-jobs
  title: Run slow work in background jobs with Celery
  goal: Requests return immediately; slow work is done by a worker, and is retried when it fails.
  also:
    [
      task queue for Python,
      asynchronous tasks,
      worker for long computations,
      a long computation blocks the web requests,
      generate reports in the background,
    ]
  for: { celery: '>=5' }
  tags: [python, queue, jobs, redis]
  steps:
    - do: Install `celery[redis]` and create the `Celery` object with the broker URL from the environment.
      files: [app/worker.py]
      check: { py: 'Celery\(' }
    - do: 'Write tasks with `autoretry_for`, `retry_backoff=True`, `max_retries` and a `time_limit`. Pass them ids, not objects.'
      files: [app/tasks.py]
      check: { py: 'autoretry_for|retry_backoff' }
    - do: 'Set `task_acks_late=True`, `task_reject_on_worker_lost=True` and `worker_prefetch_multiplier=1` for long tasks.'
      why: A task whose worker dies is then redelivered to another.
      files: [app/worker.py]
      check: { py: 'acks_late' }
      beware: [A task may run twice; make it idempotent.]
    - do: Enqueue the task after the transaction is committed, and return its id with 202.
      files: [app/routes]
      check: { py: '\.delay\(|apply_async\(' }
    - do: Test the task's function directly, and one end-to-end run with a real worker.
      files: [tests]
      check: { py: 'tasks', run: python -m pytest -q }
  done: [The request returns before the work is done, A killed worker loses no task]
  instead: { FastAPI's BackgroundTasks: the work takes a second and may be lost }

- id: pytest-tests
  title: Test a Python project with pytest
  goal: The tests run with one command, each with fresh data, and fail for one reason.
  also:
    [
      unit tests in Python,
      fixtures and parametrized tests,
      first tests for legacy code,
      make sure Python functions keep working,
    ]
  for: { pytest: '>=7' }
  tags: [python, test, pytest]
  steps:
    - do: 'Install `pytest` and set `testpaths = ["tests"]` and `pythonpath = ["."]` under `[tool.pytest.ini_options]` in pyproject.toml.'
      files: [pyproject.toml]
      check: { any: '^\[(tool[.:])?pytest|^[[:blank:]]*"?pytest([<>=~"]|$)' }
    - do: Put shared setup in fixtures in tests/conftest.py, with the cleanup after `yield`.
      files: [tests/conftest.py]
      check: { py: '@pytest\.fixture', tests: true }
    - do: 'Write cases as rows of `@pytest.mark.parametrize`, including edge cases.'
      files: [tests]
      check: { py: 'parametrize\(', tests: true }
    - do: Use `tmp_path` for files, and inject clocks and clients instead of patching modules.
      why: A patch depends on a module path, and breaks silently when code moves.
      files: [tests]
      check: { py: 'def test_', run: python -m pytest -q }
      beware: [Tests that depend on their order hide bugs; try pytest-randomly.]
  done: [pytest passes in any order]

- id: python-lint
  title: Lint, format and type-check Python with ruff and mypy
  goal: One command each finds mistakes, formats the code and checks types; CI rejects anything that does not pass.
  also: [static analysis for Python, code style, type hints]
  for: { python: '>=3.10' }
  tags: [python, lint, types, format]
  steps:
    - do: 'Install `ruff` and `mypy` as development dependencies.'
      files: [pyproject.toml]
      check: { pip: 'ruff' }
    - do: 'Choose rules in `[tool.ruff.lint]`, such as `select = ["E", "F", "I", "B", "UP"]`, and run `ruff check --fix` and `ruff format`.'
      files: [pyproject.toml]
      check: { in: pyproject.toml, text: '^\[tool\.ruff', run: ruff check . }
    - do: 'Set `strict = true` in `[tool.mypy]`, with exceptions for old modules in `[[tool.mypy.overrides]]`.'
      why: New code is strict from the start, and the list of exceptions can only shrink.
      files: [pyproject.toml]
      check: { pip: '^\[tool\.mypy' }
    - do: Run all three in CI.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'mypy' }
  done: [ruff and mypy report nothing, CI fails on a type error]

- id: python-ci
  title: Test a Python project in GitHub Actions
  goal: Every push and pull request is tested on a clean machine, with each supported version of Python.
  also: [continuous integration for Python, workflow with a version matrix, automated tests before merging]
  for: { python: '>=3.10' }
  tags: [python, ci, github]
  steps:
    - do: 'Write .github/workflows/ci.yml that runs on `push` to the main branch and on `pull_request`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: '^[[:blank:]]*(- |on:.*)?pull_request([^_.]|$)' }
    - do: 'Use actions/setup-python with a matrix of versions in quotes and `cache: pip`.'
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'setup-(python|uv)' }
      beware: [Without quotes 3.10 is read as the number 3.1.]
    - do: Install from a lockfile or with constraints, then run the linter and `python -m pytest`.
      why: Otherwise a new release of a dependency can break the build at any time.
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'pytest' }
    - do: Start databases that the tests need under `services`, with a health check.
      files: [.github/workflows/ci.yml]
      check: { in: .github/workflows, text: 'services:|timeout-minutes' }
  done: [A pull request with a failing test is red]

- id: python-package
  title: Package a Python project for pip
  goal: The project can be installed with pip, installs its command, and is published from CI.
  also: [publish to PyPI, pyproject.toml for a library, distribute a Python tool]
  for: { python: '>=3.10' }
  tags: [python, package, release, pip]
  steps:
    - do: 'Move the code to src/NAME, and write pyproject.toml with `[build-system]` (hatchling) and `[project]`: name, version, requires-python, dependencies.'
      why: With src/, the tests use the installed package, not the working directory.
      files: [pyproject.toml, src]
      check: { in: pyproject.toml, text: '^\[build-system\]' }
    - do: 'Declare the command in `[project.scripts]`: `mytool = "mytool.cli:main"`.'
      files: [pyproject.toml]
      check: { in: pyproject.toml, text: '^\[project\.scripts\]' }
    - do: Install `build`, run `python -m build`, and install the wheel in a new environment.
      files: [pyproject.toml]
      check: { in: pyproject.toml, text: '^\[build-system\]', run: python -m build }
      beware:
        ['Hatchling leaves out what .gitignore lists, and puts all other files in the source archive, even .env.']
    - do: 'On PyPI, add a workflow that runs on tags as a trusted publisher. Publish with pypa/gh-action-pypi-publish, in a job with the permission `id-token: write`.'
      files: [.github/workflows/publish.yml]
      check: { in: .github/workflows, text: 'pypi-publish|twine' }
  done: [pip install in a new environment provides a working command]

- id: python-logging
  title: Write structured logs in a Python service
  goal: Every log line is one JSON object with the request's id, and libraries log the same way.
  also: [JSON logging, structlog, correlation id in Python]
  for: { python: '>=3.10' }
  tags: [python, logging, observability]
  steps:
    - do: Install `structlog`.
      files: [pyproject.toml, requirements.txt]
      check: { pip: 'structlog|json-logger' }
    - do: Configure it at startup to write JSON to stdout, with time, level and logger name. Format library logs with `structlog.stdlib.ProcessorFormatter`.
      files: [app/logs.py]
      check: { py: 'structlog\.configure\(|dictConfig\(' }
      beware: [Messages logged during imports miss this configuration.]
    - do: Bind a request id in a middleware with `contextvars`, and return it in a header.
      why: Every line of the request then has the id.
      files: [app/main.py]
      check: { py: 'bind_contextvars\(|ContextVar\(' }
    - do: Log events with fields (`log.info("paid", order=id)`), and errors with `log.exception`, whose traceback needs the processor `format_exc_info`.
      files: [app]
      check: { py: 'log(ger)?\.exception\(' }
  done: [One id finds all lines of a request]

- id: python-cli
  title: Write a command-line tool in Python
  goal: The tool runs by name, has help text, and works in pipes and scripts.
  also:
    [
      argparse or Typer program,
      terminal command in Python,
      subcommands and options,
      turn a Python script into a command,
    ]
  for: { python: '>=3.10' }
  tags: [python, cli]
  steps:
    - do: 'Write `main(argv=None) -> int` with `argparse` or `typer`, and a help text for each option.'
      files: [src]
      check: { py: 'ArgumentParser\(|import typer' }
    - do: Print results to standard output and messages to standard error, and return an exit code.
      files: [src]
      check: { py: 'sys\.exit\(|SystemExit|typer\.Exit|file=sys\.stderr' }
      beware: ['`tool | head` closes the pipe; exit quietly on BrokenPipeError.']
    - do: Register the function under `[project.scripts]` in pyproject.toml.
      files: [pyproject.toml]
      check: { in: pyproject.toml, text: '^\[project\.scripts\]' }
    - do: Test `main([...])` with `capsys`, with valid and invalid arguments.
      files: [tests]
      check: { py: 'capsys|CliRunner', run: python -m pytest -q }
  done: [--help lists every option, Invalid options exit with an error]

- id: django-api
  title: Add a REST API to a Django project
  goal: Models are read and written as JSON, with permissions and pagination.
  also: [Django REST framework, serializers and viewsets, JSON endpoints for Django models]
  for: { django: '>=4.2' }
  tags: [python, django, api]
  steps:
    - do: Install `djangorestframework` and add `rest_framework` to `INSTALLED_APPS`.
      files: [settings.py]
      check: { py: 'rest_framework' }
    - do: 'In `REST_FRAMEWORK`, set a default permission such as `IsAuthenticated`, a pagination class and `PAGE_SIZE`.'
      why: New views are then protected by default.
      files: [settings.py]
      check: { py: 'DEFAULT_PERMISSION_CLASSES' }
    - do: Write a serializer with an explicit field list, and a viewset whose `get_queryset` returns only what the user may see.
      files: [serializers.py, views.py]
      check: { py: 'ModelSerializer' }
      beware:
        [
          '`fields = "__all__"` also exposes columns that are added later.',
          'Use `select_related` and `prefetch_related`, or each row causes extra queries.',
        ]
    - do: Register it with a router in urls.py, with a `basename`.
      files: [urls.py]
      check: { py: 'Router\(' }
    - do: Test with `APIClient` as an anonymous user, as the owner and as another user.
      files: [tests]
      check: { py: 'APIClient|APITestCase', run: python manage.py test }
  done: [A user sees only what belongs to them, Anonymous users get 401 or 403]

- id: django-cache
  title: Cache pages and queries in Django
  goal: Pages that are the same for many users are rendered once and then read from the cache.
  also: [speed up a Django site, cache framework with Redis, slow views, pages of our Django site load slowly]
  for: { django: '>=4.2' }
  tags: [python, django, cache, performance]
  steps:
    - do: 'Install `redis`, and set `CACHES` in settings.py to `django.core.cache.backends.redis.RedisCache` with the Redis URL.'
      files: [settings.py]
      check: { py: 'CACHES' }
    - do: Find out what is slow with django-debug-toolbar first; a cache does not fix a missing `select_related`.
      files: [settings.py]
      check: { py: 'debug_toolbar|silk' }
    - do: 'Use `cache.get_or_set(key, make, seconds)` for results, and `cache_page` for whole pages that do not depend on the user.'
      files: [views.py]
      check: { py: 'get_or_set\(|cache_page\(' }
      beware:
        [
          "`cache_page` shows one user's page to others, because middleware sets `Vary` too late. For a personal page, put `@vary_on_cookie` below it.",
        ]
    - do: Delete the key where the data is saved.
      files: [models.py]
      check: { py: 'cache\.delete' }
  done: [The second request makes no query]

- id: python-container
  title: Build a container image for a Python service
  goal: A small image that runs a Python service as a non-root user and stops it cleanly.
  also: [dockerize a FastAPI app, dockerize a Django or Flask app, Dockerfile for Python]
  for: { python: '>=3.10' }
  tags: [python, docker, container]
  steps:
    - do: List `.venv`, `**/__pycache__`, `.git` and `**/.env*` in .dockerignore.
      files: [.dockerignore]
      check: { in: .dockerignore, text: 'venv' }
    - do: Start the Dockerfile from `python:3.13-slim`. Copy and install the pinned requirements with `pip install --no-cache-dir` first, and copy the source after that.
      why: Dependencies are then reinstalled only when their list changes.
      files: [Dockerfile]
      check: { docker: 'pip3? install|uv sync|poetry install' }
    - do: 'Set `ENV PYTHONUNBUFFERED=1` and a `USER` without root rights. Start the server directly, such as `CMD ["uvicorn","app.main:app","--host","0.0.0.0"]`, or gunicorn for Django and Flask.'
      files: [Dockerfile]
      check: { docker: '^USER +([^r0]|r[^o])' }
      beware: ['A server on 127.0.0.1 cannot be reached from outside the container.']
    - do: Build the image, run it, and send it a request.
      files: [Dockerfile]
      check: { file: Dockerfile, run: docker build -t app-check . }
  done: [docker run responds on its port, The process in the container is not root]

- id: python-uv
  title: Manage a Python project with uv
  goal: Everyone gets the same virtual environment from uv.lock.
  also:
    [
      switch from pip to uv,
      migrate from pip to uv,
      migrate to uv,
      use uv,
      replace requirements.txt with uv,
      manage dependencies with uv,
    ]
  for: { python: '>=3.10' }
  tags: [python, uv]
  steps:
    - do: Install uv. Run `uv init --bare` unless there is a pyproject.toml, and set `requires-python` under `[project]` to the oldest version that you support.
      files: [pyproject.toml]
      check: { in: pyproject.toml, text: '^requires-python' }
    - do: Add dependencies with `uv add NAME` or `uv add -r requirements.txt`, and commit uv.lock.
      files: [pyproject.toml, uv.lock]
      check: { file: uv.lock }
      beware: ['`uv pip install` records nothing, and the next `uv sync` removes the package.']
    - do: Add tools with `uv add --dev pytest`, and run them with `uv run python -m pytest`.
      why: '`uv run` updates .venv first, and needs no activation.'
      files: [pyproject.toml]
      check: { in: pyproject.toml, text: '^\[dependency-groups\]' }
    - do: In CI and the README, install with `uv sync --locked`; in production, add `--no-dev`.
      why: It fails if uv.lock does not match pyproject.toml, which `--frozen` does not check.
      files: [README.md, .github/workflows]
      check: { notes: 'uv sync.* --locked|UV_LOCKED' }
      beware: ['`uv run` installs the development tools again unless it has `--no-dev` too.']
  done: [The tests pass in a fresh clone]
