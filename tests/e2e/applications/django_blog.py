"""A Django project with sessions and its own login. The front page shows the title and the user,
and a POST to it changes the title. It also accepts a token in any header. As a program, it
creates the database and the users."""

import os
import pathlib
import re
import sys

import django
from django.conf import settings

FILES = pathlib.Path(__file__).with_name("blog_files")

settings.configure(
    ROOT_URLCONF=__name__, SECRET_KEY="test", ALLOWED_HOSTS=[".scrimp.test"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": os.environ["DATABASE"]}},
    INSTALLED_APPS=[f"django.contrib.{each}" for each in ("auth", "contenttypes", "sessions")],
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware",
                "django.middleware.csrf.CsrfViewMiddleware",
                "django.contrib.auth.middleware.AuthenticationMiddleware"],
    TEMPLATES=[{"BACKEND": "django.template.backends.django.DjangoTemplates", "OPTIONS": {
        "loaders": [("django.template.loaders.locmem.Loader",
                     {"registration/login.html": "{% csrf_token %}",
                      "page.html": (FILES / "page.html").read_text()})]}}],
    LOGIN_REDIRECT_URL="/", SECURE_PROXY_SSL_HEADER=("HTTP_X_FORWARDED_PROTO", "https"))
django.setup()

from django.contrib.auth.models import Group, User  # noqa: E402
from django.contrib.auth.views import LoginView  # noqa: E402
from django.core.management import call_command  # noqa: E402
from django.core.wsgi import get_wsgi_application  # noqa: E402
from django.shortcuts import render  # noqa: E402
from django.urls import path  # noqa: E402
from django.views.static import serve  # noqa: E402


def front_page(request):
    if request.method == "POST" and request.user.is_authenticated:
        Group.objects.update(name=request.POST["title"])
    token = re.search(r"token-of-(\w+)", " ".join(request.headers.values()))
    return render(request, "page.html", {"title": Group.objects.get().name,
                                         "visitor": token[1] if token else request.user})


urlpatterns = [path("", front_page), path("login", LoginView.as_view()),
               path("static/<path:path>", serve, {"document_root": FILES})]
application = get_wsgi_application()

if __name__ == "__main__":
    call_command("migrate")
    Group.objects.create(name="First title")
    for name in sys.argv[1:]:
        User.objects.create_user(name, password=name)
