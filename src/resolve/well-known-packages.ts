/* Widely used packages, so that a command may install them although the project does not list them. */

const names = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/))

export const NPM_PACKAGES = names(`
  @angular/core @babel/core @babel/preset-env @babel/preset-react @eslint/js @nestjs/common @nestjs/core @playwright/test
  @prisma/client @tailwindcss/postcss @tailwindcss/vite @tanstack/react-query @testing-library/dom @testing-library/jest-dom
  @testing-library/react @vitejs/plugin-react @vitejs/plugin-vue ajv autoprefixer axios bcrypt bcryptjs better-sqlite3 body-parser
  chai chalk cheerio chokidar classnames clsx commander compression cookie-parser cors cross-env date-fns dayjs debug dotenv
  drizzle-orm ejs esbuild eslint execa express express-session fastify fs-extra glob globals graphql helmet hono ioredis jest js-yaml
  jsdom jsonwebtoken knex koa lodash lodash-es luxon minimist mocha moment mongodb mongoose morgan multer mysql2 nanoid next
  node-fetch nodemailer nodemon openai passport pg pino playwright postcss prettier prisma prop-types puppeteer ramda react react-dom
  react-redux react-router react-router-dom redis redux reflect-metadata rimraf rollup rxjs sass semver sequelize sharp socket.io
  sqlite3 stripe styled-components supertest svelte tailwindcss ts-jest ts-node tslib tsx typeorm typescript undici uuid vite vitest
  vue vue-router webpack winston ws yaml yargs zod zustand`)

/** Packages of Python that are imported under their own name. */
const PYTHON_PACKAGES = names(`
  aiohttp alembic anthropic asyncpg black boto3 botocore celery certifi click cryptography django fastapi flask gunicorn httpx
  ipykernel jinja2 jsonschema keras lxml markdown matplotlib mypy networkx nltk numpy openai openpyxl packaging pandas paramiko
  plotly polars psutil psycopg pyarrow pydantic pygame pymongo pymysql pytest pytz redis requests rich scipy seaborn selenium
  setuptools six spacy sqlalchemy starlette streamlit sympy tensorflow tiktoken toml torch torchvision tqdm transformers typer
  urllib3 uvicorn websockets werkzeug wheel xgboost`)

/** The package of each well-known module of Python. */
export const PYTHON_MODULES: ReadonlyMap<string, string> = new Map([
  ...[...PYTHON_PACKAGES].map((name) => [name, name] as const),
  ...Object.entries({
    PIL: 'Pillow',
    attr: 'attrs',
    bs4: 'beautifulsoup4',
    cv2: 'opencv-python',
    dateutil: 'python-dateutil',
    docx: 'python-docx',
    dotenv: 'python-dotenv',
    flask_cors: 'flask-cors',
    flask_sqlalchemy: 'flask-sqlalchemy',
    jwt: 'PyJWT',
    psycopg2: 'psycopg2-binary',
    pydantic_settings: 'pydantic-settings',
    rest_framework: 'djangorestframework',
    serial: 'pyserial',
    skimage: 'scikit-image',
    sklearn: 'scikit-learn',
    typing_extensions: 'typing-extensions',
    yaml: 'PyYAML',
  }),
])
